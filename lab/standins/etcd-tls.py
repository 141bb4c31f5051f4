#!/usr/bin/python3 -IS
"""Sets up the real etcd with TLS and client certificates on the machines of a lab. See README.md for the commands."""
import fcntl
import os
import shutil
import subprocess
import sys

sys.path.insert(0, os.path.dirname(os.path.realpath(__file__)))
import real

PLACE = "/etc/etcd/pki"
TLS = """ETCD_CERT_FILE={place}/server.crt
ETCD_KEY_FILE={place}/server.key
ETCD_TRUSTED_CA_FILE={place}/ca.crt
ETCD_CLIENT_CERT_AUTH=true
ETCD_PEER_CERT_FILE={place}/server.crt
ETCD_PEER_KEY_FILE={place}/server.key
ETCD_PEER_TRUSTED_CA_FILE={place}/ca.crt
ETCD_PEER_CLIENT_CERT_AUTH=true
"""
MEMBER = """ETCD_NAME={name}
ETCD_DATA_DIR=/var/lib/etcd/default
ETCD_LISTEN_CLIENT_URLS=https://{address}:2379
ETCD_ADVERTISE_CLIENT_URLS=https://{address}:2379
ETCD_LISTEN_PEER_URLS=https://{address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://{address}:2380
ETCD_INITIAL_CLUSTER={cluster}
"""
MANIFEST = """apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://{address}:2379
  name: etcd
  namespace: kube-system
spec:
  containers:
  - command:
    - etcd
    - --advertise-client-urls=https://{address}:2379
    - --cert-file={place}/server.crt
    - --client-cert-auth=true
    - --data-dir=/var/lib/etcd
    - --initial-advertise-peer-urls=https://{address}:2380
    - --initial-cluster={name}=https://{address}:2380
    - --key-file={place}/server.key
    - --listen-client-urls=https://127.0.0.1:2379,https://{address}:2379
    - --listen-peer-urls=https://{address}:2380
    - --name={name}
    - --peer-cert-file={place}/peer.crt
    - --peer-client-cert-auth=true
    - --peer-key-file={place}/peer.key
    - --peer-trusted-ca-file={place}/ca.crt
    - --trusted-ca-file={place}/ca.crt
    image: etcd
    name: etcd
  hostNetwork: true
"""
# Like the kubelet, it notices a change of the manifest only after a while, and restarts a pod that has ended.
KUBELET = """#!/bin/sh
manifest=/etc/kubernetes/manifests/etcd.yaml
for second in $(seq 3600); do
  [ -e "/proc/$pod" ] || pod=
  if [ -e $manifest ] && [ -z "$pod" ]; then
    date >> /run/pod-starts
    etcd $(sed -n 's/^    - --/--/p' $manifest) & pod=$!
  elif [ ! -e $manifest ] && [ -n "$pod" ]; then
    kill $pod; wait $pod; pod=
  fi
  sleep 1
done
"""


def openssl(*words):
    subprocess.run(("openssl", *words), check=True, capture_output=True)


def certificate(name, address, signer="ca"):
    """A certificate for both servers and clients, from the CA that all nodes share."""
    authority = f"{real.SHARED}/{signer}"
    with open(f"{real.SHARED}/lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(f"{authority}.crt"):
            openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30",
                    "-subj", "/CN=lab", "-keyout", f"{authority}.key", "-out", f"{authority}.crt")
        shutil.copy(f"{authority}.crt", PLACE)
        openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                "-keyout", f"{PLACE}/{name}.key", "-out", f"{PLACE}/{name}.csr")
        real.write(f"{PLACE}/{name}.ext", f"subjectAltName=IP:{address},IP:127.0.0.1\n")
        openssl("x509", "-req", "-in", f"{PLACE}/{name}.csr", "-CA", f"{authority}.crt", "-CAkey", f"{authority}.key",
                "-CAcreateserial", "-days", "30", "-extfile", f"{PLACE}/{name}.ext", "-out", f"{PLACE}/{name}.crt")


def install():
    """In the root of a node, before it boots. A spare has its certificates and the settings that name them."""
    node = real.here()
    os.makedirs(PLACE, exist_ok=True)
    for name in ("server", "client"):
        certificate(name, node["address"])
    subprocess.run(["chown", "-R", "etcd:etcd", PLACE], check=True)
    text = TLS.format(place=PLACE)
    if node["role"] == "member":
        cluster = ",".join(f"{member['name']}=https://{member['address']}:2380" for member in real.members())
        text = MEMBER.format(cluster=cluster, **node) + text
        real.enable("etcd")
    real.write("/etc/default/etcd", text)


def renew(signer):
    """Puts a new certificate of this node, and its key, into the shared directory."""
    node = real.here()
    certificate("renewed", node["address"], signer)
    for ending in ("crt", "key"):
        shutil.move(f"{PLACE}/renewed.{ending}", f"{real.SHARED}/{node['name']}.{ending}")


def kubeadm():
    """Gives this node a kubelet and the paths of kubeadm. A member becomes a static pod."""
    place = "/etc/kubernetes/pki/etcd"
    shutil.copytree(PLACE, place)
    for ending in ("crt", "key"):
        os.rename(f"{place}/client.{ending}", f"{place}/healthcheck-client.{ending}")
        shutil.copy(f"{place}/server.{ending}", f"{place}/peer.{ending}")
    real.output("systemctl", "mask", "--now", "etcd", timeout=60)
    os.makedirs("/etc/kubernetes/manifests")
    if real.here()["role"] == "member":
        os.rename("/var/lib/etcd/default/member", "/var/lib/etcd/member")
        real.write("/etc/kubernetes/manifests/etcd.yaml", MANIFEST.format(place=place, **real.here()))
    real.write("/usr/local/bin/kubelet", KUBELET, 0o755)
    real.write("/lib/systemd/system/kubelet.service", "[Service]\nExecStart=/usr/local/bin/kubelet\n")
    real.enable("kubelet")
    real.output("systemctl", "start", "kubelet", timeout=60)


def etcdctl(*words):
    endpoints = ",".join(f"https://{node['address']}:2379" for node in real.lab()["nodes"])
    os.environ["ETCDCTL_API"] = "3"
    return real.output(
        "etcdctl", f"--endpoints={endpoints}", f"--cacert={PLACE}/ca.crt", f"--cert={PLACE}/client.crt",
        f"--key={PLACE}/client.key", "--dial-timeout=2s", "--command-timeout=4s", *words)


def write():
    etcdctl("del", "--prefix", "writes/")
    real.write_always(lambda number: etcdctl("put", f"writes/{number}", "1"))


real.run(
    describe=lambda: real.describe(
        "etcd", {"scheme": "https", "ca": f"{PLACE}/ca.crt", "cert": f"{PLACE}/client.crt", "key": f"{PLACE}/client.key"},
        {"etcd-server": "/usr/bin/etcd", "openssl": "/usr/bin/openssl"}),
    install=install, ready=lambda: etcdctl("get", "nothing"), write=write, etcdctl=etcdctl, renew=renew, kubeadm=kubeadm,
    written=lambda: real.written(
        lambda: [int(key.split("/")[1]) for key in etcdctl("get", "--prefix", "--keys-only", "writes/").split()]))
