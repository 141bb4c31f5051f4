// SHA_CTX is deprecated, but only it can be copied without an allocation.
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/evp.h>
#include <openssl/provider.h>
#include <openssl/sha.h>
