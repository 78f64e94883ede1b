# SPDX-License-Identifier: GPL-2.0
"""MIT's Kerberos KDC on loopback, with all its files in the current directory."""
from __future__ import annotations

import os
import signal
import subprocess
from pathlib import Path

from servers import Server

REALM = "PAXOS.TEST"


def configuration(port: int, default_realm: str = REALM) -> str:
    here = Path.cwd()
    return f"""\
[libdefaults]
default_realm = {default_realm}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
udp_preference_limit = 1
[domain_realm]
localhost = {REALM}
127.0.0.1 = {REALM}
[realms]
{REALM} = {{
    kdc = 127.0.0.1:{port}
    kdc_listen = 127.0.0.1:{port}
    kdc_tcp_listen = 127.0.0.1:{port}
    database_name = {here}/principals
    key_stash_file = {here}/stash
}}
[logging]
kdc = STDERR
"""


class Kdc(Server):
    """Each keyword names a keytab, such as server.keytab, and lists its principals.

    While it runs, the environment directs all programs to it.
    """

    def __init__(self, **keytabs: list[str]) -> None:
        super().__init__(Path.cwd())
        self.keytabs = keytabs

    def administer(self, *commands: str) -> None:
        subprocess.run(["/usr/sbin/kadmin.local"], input="\n".join(commands), text=True,
                       check=True, capture_output=True)

    def __enter__(self) -> Kdc:
        config = Path("krb5.conf").absolute()
        config.write_text(configuration(self.port))
        # The gateway reads that file, and keeps its replay cache, as its own user.
        config.chmod(0o644)
        Path.cwd().chmod(0o711)
        replays = Path("replays").absolute()
        replays.mkdir(exist_ok=True)
        replays.chmod(0o1777)
        self.before = dict(os.environ)
        os.environ.update(KRB5_CONFIG=str(config), KRB5_KDC_PROFILE=str(config),
                          KRB5CCNAME=f"FILE:{Path.cwd()}/tickets", KRB5RCACHEDIR=str(replays))
        subprocess.run(["/usr/sbin/kdb5_util", "create", "-s", "-P", "master"], check=True,
                       capture_output=True)
        self.administer(*(f"addprinc -nokey {name}\nktadd -k {keytab}.keytab {name}"
                          for keytab, names in self.keytabs.items() for name in names))
        self.launch(["/usr/sbin/krb5kdc", "-n"], lambda: "commencing operation" in self.log())
        return self

    def __exit__(self, *exception: object) -> None:
        self.end(signal.SIGKILL)
        os.environ.clear()
        os.environ.update(self.before)
