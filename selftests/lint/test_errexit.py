#!/usr/bin/python3 -B
# SPDX-License-Identifier: GPL-2.0
"""errexit.py reports exactly the lines that are marked as inert. Prints TAP."""
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import selftest
from errexit import Script

CASES = {
    "statements": """
        echo é
        ! a                     # inert
        ! a | b                 # inert
        [ a ] && [ b ]          # inert
        a &&                    # inert
            b
        a || ! b                # inert
        x=$(a) && b             # inert
        a && b""",
    "a status that is used": """
        if ! a && b; then c; elif ! a; then c; fi
        until a && b; do c; done
        a && b || c
        ! a || return
        a && b &
        (a && b)
        x=$(a && b)
        a | { ! b; }
        a && b
        status=$?
        ! a
        return""",
    "statements that assert nothing": """
        x=1 && shift
        a && continue
        a && { b; exit 1; }
        [[ ! a && b ]]
        echo 'a && b; c'
        end""",
    "the end of a function": """
        f() { ! a; }
        f() { ! a; b; }                                 # inert
        f() { if a; then ! b; else b && c; fi; }
        f() { if a; then b; else ! c; fi; d; }          # inert
        f() { case a in b) ! c ;; esac; }
        f() { case a in b) ! c ;; esac; d; }            # inert
        f() { for a in b c; do ! d; done; }             # inert
        f() { { a && b; } >c; d; }                      # inert
        end""",
    "scripts for another shell": """
        bash -ec '
            [ a ] && [ b ]      # inert
            ! a'
        bash -e <<END
            ! a "$b"            # inert
            ! a\nEND
        echo '! no (script'""",
    "functions that are not parsed keep their lines":
        "f() {\n\ta\n\n\tb\n}\ng() {\n\t! a # inert\n\tb\n}\nh() {\n\ta && b # inert\n\tc\n}\n",
}

selftest.plan(len(CASES))
for name, source in CASES.items():
    expected = [n for n, line in enumerate(source.splitlines(), 1) if line.endswith("# inert")]
    found = [line for line, _ in Script(source.encode()).findings()]
    if found != expected:
        selftest.comment(f"found lines {found}, expected {expected}")
    selftest.report(found == expected, name)
selftest.finish()
