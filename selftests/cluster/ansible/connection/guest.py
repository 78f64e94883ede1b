# SPDX-License-Identifier: GPL-2.0
"""Connects Ansible to a host in the guest, in place of ssh."""
from pathlib import Path

import hosts
from ansible.plugins.connection import ConnectionBase


class Connection(ConnectionBase):
    transport = "guest"
    has_pipelining = always_pipeline_modules = True

    def _connect(self):
        return self

    def close(self):
        pass

    def number(self):
        return int(self._play_context.remote_addr[-1])

    def exec_command(self, cmd, in_data=None, sudoable=True):
        data = in_data or b""
        said = hosts.on(self.number(), f'set +e; head -c {len(data)} | {cmd}; echo " $?"', data)
        output, _, status = said.rpartition(" ")
        return int(status), output.encode(), b""

    def put_file(self, in_path, out_path):
        hosts.write(self.number(), out_path, Path(in_path).read_bytes())

    def fetch_file(self, in_path, out_path):
        Path(out_path).write_text(hosts.on(self.number(), f"cat {in_path}"))
