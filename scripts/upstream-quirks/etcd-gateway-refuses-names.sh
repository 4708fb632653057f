#!/usr/bin/env bash
# etcd 3.4.23 (Debian 12): once users have passwords, the JSON gateway answers every request with a valid client certificate with status 400,
# even the login with the right password, if the certificate has a CommonName. The same certificate worked before.
# A certificate without a CommonName, from the same authority, still works.
# So whitewater attach explains this answer, and its test uses a certificate without a name.
set -euo pipefail
version=3.4.23-4+b4
folder=$(mktemp -d)
trap 'kill $(jobs -p) 2> /dev/null || true; wait; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download "etcd-server=$version" > /dev/null 2>&1
dpkg -x etcd-server_*.deb .
new_key=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes)
openssl req -x509 "${new_key[@]}" -keyout ca.key -out ca.pem -subj /CN=authority -days 30 2> /dev/null
sign() {
  openssl req "${new_key[@]}" -keyout "$1.key" -out "$1.csr" -subj "$2" 2> /dev/null
  openssl x509 -req -in "$1.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -out "$1.pem" -days 30 \
    -extfile <(echo subjectAltName=IP:127.0.0.1) 2> /dev/null
}
sign named /CN=alice
sign nameless /O=some
url=https://127.0.0.1:26501
peer=http://127.0.0.1:26502
./usr/bin/etcd --name=e1 --data-dir=data --listen-client-urls=$url --advertise-client-urls=$url --listen-peer-urls=$peer \
  --initial-advertise-peer-urls=$peer --initial-cluster=e1=$peer --cert-file=nameless.pem --key-file=nameless.key \
  --trusted-ca-file=ca.pem --client-cert-auth 2> log &
# Prints the status and the answer.
ask() {
  curl --silent --cacert ca.pem --cert "$1.pem" --key "$1.key" --write-out ' (%{http_code})\n' --data "$3" "$url/v3/$2" | tr '\n' ' '
}
for _ in $(seq 100); do ask named maintenance/status '{}' | grep -q '(200)' && break; sleep 0.2; done
login='{"name":"root","password":"secret"}'
before=$(ask named auth/user/add "$login")
ask named auth/user/grant '{"user":"root","role":"root"}' > /dev/null
ask named auth/enable '{}' > /dev/null
named=$(ask named auth/authenticate "$login")
nameless=$(ask nameless auth/authenticate "$login")
./usr/bin/etcd --version | head -1
printf 'with a name, before: %s\nwith a name, after:  %s\nwithout a name:      %s\n' "$before" "$named" "$nameless"
if [[ $before == *'(200)'* && $named == *CommonName*'(400)'* && $nameless == *token*'(200)'* ]]; then
  echo 'As described above.'
else
  echo 'The behaviour has changed.'
  exit 1
fi
