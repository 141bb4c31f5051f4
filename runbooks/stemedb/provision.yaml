runbook: stemedb/provision
summary: Launch one AWS instance for a new StemeDB node. Add it to the inventory afterwards.
verb: provision
inputs:
  name: { type: string, pattern: '[a-z0-9][a-z0-9-]{0,62}', help: what the node will be called }
  image: { type: string, pattern: 'ami-[0-9a-f]+', help: the image that the other nodes were made from }
  kind: { type: string, pattern: '[a-z0-9]+\.[a-z0-9]+', default: t3.large, help: the same type of instance that the others have }
  subnet: { type: string, pattern: 'subnet-[0-9a-f]+', help: "the subnet of the other nodes, for low latency" }
  group: { type: string, pattern: 'sg-[0-9a-f]+', help: the security group of the members }

# One instance at a time: AWS refuses two names in one request as a duplicate tag.
steps:
  free:
    diagnose: No instance has that name
    at: controller
    run: aws ec2 describe-instances --filters Name=tag:Name,Values=${name} --output json
    parse: json
    expect: '[.Reservations[].Instances[]] | length == 0'
    otherwise: '"An instance has this name already. Choose another one"'

  launch:                                   # with the token, a retry returns the same instance
    act: Launch ${name}
    at: controller
    run: |
      aws ec2 run-instances --image-id ${image} --instance-type ${kind} --count 1 --subnet-id ${subnet} \
        --security-group-ids ${group} --client-token ${run.id} \
        --tag-specifications "ResourceType=instance,Tags=[{Key=Name,Value=${name}},{Key=belay-run,Value=${run.id}}]" \
        --output json
    timeout: 5m
    idempotent: true
    retries: 2
    every: 5s
    rollback:
      run: |
        found=$(aws ec2 describe-instances --filters Name=tag:belay-run,Values=${run.id} --output json) || exit
        for id in $(printf '%s' "$found" | jq -r '.Reservations[].Instances[].InstanceId'); do
          aws ec2 terminate-instances --instance-ids "$id" || exit
        done

  there:
    verify: The instance exists; add its address to the inventory as a spare node
    at: controller
    run: aws ec2 describe-instances --filters Name=tag:belay-run,Values=${run.id} --output json
    parse: json
    expect: '[.Reservations[].Instances[]] | length == 1 and .[0].PrivateIpAddress != null'
    otherwise: '"AWS does not list exactly one such instance with an address"'
    out: { id: '.Reservations[0].Instances[0].InstanceId', address: '.Reservations[0].Instances[0].PrivateIpAddress' }
    within: 2m
    every: 5s
