# SPDX-License-Identifier: GPL-2.0
"""Keys, certificates and revocation lists, made by openssl in the current directory."""
import itertools
import pathlib
import ssl
import subprocess

serials = itertools.count(0x1000)
issued = {}

EC = "-algorithm EC -pkeyopt ec_paramgen_curve:P-256"
CONFIG = """
[ca]
default_ca = this
[this]
database = index
serial = serial
new_certs_dir = .
default_md = default
default_crl_days = 1
policy = policy
[policy]
commonName = supplied
[authority]
basicConstraints = critical,CA:TRUE
keyUsage = keyCertSign,cRLSign
[server_authority]
basicConstraints = critical,CA:TRUE
extendedKeyUsage = serverAuth
[client_authority]
basicConstraints = critical,CA:TRUE
extendedKeyUsage = serverAuth,clientAuth
[any_authority]
basicConstraints = critical,CA:TRUE
extendedKeyUsage = anyExtendedKeyUsage
[server]
keyUsage = digitalSignature,keyEncipherment
extendedKeyUsage = serverAuth
subjectAltName = IP:127.0.0.1,DNS:localhost
[client]
keyUsage = digitalSignature
extendedKeyUsage = clientAuth
[kubernetes]
keyUsage = keyEncipherment,dataEncipherment
extendedKeyUsage = serverAuth,clientAuth
subjectAltName = IP:127.0.0.1
[underscore]
subjectAltName = DNS:store_1
# These do not say which key of their CA has signed them.
[unmarked]
authorityKeyIdentifier = none
subjectAltName = IP:127.0.0.1,DNS:localhost
[unmarked_server]
authorityKeyIdentifier = none
extendedKeyUsage = serverAuth
[unmarked_authority]
authorityKeyIdentifier = none
basicConstraints = critical,CA:TRUE
"""


def openssl(words, *more):
    done = subprocess.run(["openssl", *words.split(), *more], capture_output=True, text=True)
    assert not done.returncode, done.stderr


def write(name, text):
    pathlib.Path(name).write_text(text)


def read(*names):
    return "".join(pathlib.Path(name).read_text() for name in names)


def issue(name, kind, ca=None, key=EC, dates="-days 2", subject=None):
    """Write NAME.pem and NAME.key. KIND is a section of CONFIG."""
    issued[name] = next(serials)
    write("openssl.cnf", CONFIG)
    write("index", "")
    write("serial", f"{issued[name]:X}\n")
    openssl(f"genpkey {key} -out {name}.key")
    openssl(f"req -new -key {name}.key -out request -subj", subject or f"/CN={name}")
    signer = f"-cert {ca}.pem -keyfile {ca}.key" if ca else f"-selfsign -keyfile {name}.key"
    openssl(f"ca -batch -notext -config openssl.cnf {signer} {dates} -extensions {kind} "
            f"-in request -out {name}.pem")


def empty_a_part(name: str, ca: str) -> None:
    """In the subject of NAME.pem, an empty set and O=x take the place of O=xxx."""
    write("edited.pem", ssl.DER_cert_to_PEM_cert(ssl.PEM_cert_to_DER_cert(read(f"{name}.pem")).replace(
        bytes.fromhex("310c300a060355040a0c03787878"), bytes.fromhex("3100310a3008060355040a0c0178"))))
    openssl(f"x509 -in edited.pem -clrext -key {name}.key -out own.pem")
    openssl(f"x509 -in own.pem -CA {ca}.pem -CAkey {ca}.key -out {name}.pem")


def revocations(ca, *names):
    """The list of CA that revokes NAMES, in PEM."""
    write("index", "".join(f"R\t490101000000Z\t200101000000Z\t{issued[name]:X}\tunknown\t"
                           f"/CN={name}\n" for name in names))
    openssl(f"ca -config openssl.cnf -cert {ca}.pem -keyfile {ca}.key -gencrl -out list")
    return read("list")
