#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""Find assertions in shell scripts that `set -e` ignores.

usage: errexit.py FILE...

The shell does not stop when `! A` fails, or when A fails in `A && B`. Such a statement asserts
something only if its status is used, as in a condition or at the end of a function.

Calls are not followed, although a function that is called in a condition runs without `set -e`
altogether.
"""
import contextlib
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from itertools import zip_longest
from pathlib import Path
from typing import Any

Node = dict[str, Any]       # of shfmt's syntax tree
Findings = Iterator[tuple[int, str]]

NEGATION = "set -e ignores `! A`: write `not A`, or add `|| return`"
CONJUNCTION = "set -e ignores A in `A && B`: write two statements, or use `if`"
JUMPS = {"break", "continue", "exec", "exit", "return"}
FUNCTION_BODY = re.compile(rb"(?<=\(\) \{\n)(?:\t.*\n|\n)+(?=\}\n)")
# A string or a here-document with such a line is taken for the script of another shell.
ASSERTION = re.compile(r"^\s*(! \S|\[.*\] &&)", re.MULTILINE)


def abridge(body: re.Match[bytes]) -> bytes:
    """Blank out a function that has neither operator: shfmt prints its tree slowly."""
    return body[0] if re.search(rb"&&|!\s", body[0]) else b":" + b"\n" * body[0].count(b"\n")


class Script:
    def __init__(self, source: bytes) -> None:
        self.source = FUNCTION_BODY.sub(abridge, source)
        self.tree = json.loads(subprocess.check_output(
            ["shfmt", "--language-dialect", "bash", "--to-json"], input=self.source,
            stderr=subprocess.PIPE, env=os.environ | {"GOGC": "off"}))

    def findings(self) -> list[tuple[int, str]]:
        """Line numbers, with a message for each."""
        return sorted(self.search(self.tree, used=True))

    def text(self, node: Node) -> str:
        return self.source[node["Pos"]["Offset"]:node["End"]["Offset"]].decode(errors="replace")

    def operator(self, command: Node) -> bytes:
        """Taken from the source, because the tree has numbers that vary with shfmt's version."""
        if command.get("Type") != "BinaryCmd":
            return b""
        offset = command["OpPos"]["Offset"]
        return self.source[offset:offset + 2]

    def words(self, statement: Node) -> list[str]:
        return [self.text(word) for word in statement.get("Cmd", {}).get("Args", ())]

    def jumps(self, statement: Node) -> bool:
        """`A && continue` is a short `if`, not an assertion."""
        command = statement.get("Cmd", {})
        if command.get("Type") == "Block":
            return self.jumps(command["Stmts"][-1])
        return not JUMPS.isdisjoint(self.words(statement)[:1])

    def cannot_fail(self, statement: Node) -> bool:
        """True for assignments that run no command."""
        command = statement.get("Cmd", {})
        return ("Assigns" in command and "Args" not in command
                and '"CmdSubst"' not in json.dumps(command))

    def reads_status(self, statement: Node) -> bool:
        command = statement.get("Cmd", {})
        return command.get("Type") in ("CallExpr", "DeclClause", "TestClause") and (
            "$?" in self.text(command) or self.words(statement) in (["return"], ["exit"]))

    def sequence(self, statements: list[Node], used: bool) -> Findings:
        for statement, following in zip_longest(statements, statements[1:]):
            yield from self.statement(statement,
                                      self.reads_status(following) if following else used)

    def statement(self, statement: Node, used: bool) -> Findings:
        """USED says whether anything but `set -e` sees its status."""
        command = statement.get("Cmd", {})
        used = used or "Background" in statement
        if not used and "Negated" in statement:
            yield statement["Pos"]["Line"], NEGATION
        elif not used and self.operator(command) == b"&&" and not (
                self.cannot_fail(command["X"]) or self.jumps(command["Y"])):
            yield statement["Pos"]["Line"], CONJUNCTION
        yield from self.search(statement, used)

    def embedded(self, node: Node, text: str) -> Findings:
        if ASSERTION.search(text):
            with contextlib.suppress(subprocess.CalledProcessError):
                for line, message in Script(text.encode()).findings():
                    yield node["Pos"]["Line"] + line - 1, message

    def search(self, node: Node, used: bool) -> Findings:
        """Look at the statements anywhere inside a node."""
        kind = node.get("Type")
        if kind == "BinaryCmd":
            # Each part of a pipeline is a subshell.
            piped = self.operator(node) not in (b"&&", b"||")
            yield from self.statement(node["X"], used=True)
            yield from self.statement(node["Y"], used or piped)
            return
        if kind in ("SglQuoted", "DblQuoted"):
            yield from self.embedded(node, self.text(node)[1:-1])
        elif document := node.get("Hdoc"):
            yield from self.embedded(document, self.text(document).rpartition("\n")[0])
        used = used or kind in ("FuncDecl", "Subshell", "CmdSubst", "ProcSubst")
        # A loop drops the status of every round but the last.
        sequences = {"Stmts": used, "Then": used, "Cond": True, "Do": False}
        for field, value in node.items():
            if isinstance(value, dict):
                if "Offset" not in value:
                    yield from self.search(value, used)
            elif field in sequences:
                yield from self.sequence(value, sequences[field])
            elif isinstance(value, list):
                for child in value:
                    yield from self.search(child, used)


def main(names: list[str]) -> int:
    status = 0
    for name in names:
        try:
            findings = Script(Path(name).read_bytes()).findings()
        except subprocess.CalledProcessError as error:
            findings = [(1, f"shfmt cannot parse this file: {error.stderr.decode().strip()}")]
        for line, message in findings:
            print(f"{name}:{line}: {message}")
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
