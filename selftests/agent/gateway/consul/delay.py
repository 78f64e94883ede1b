# SPDX-License-Identifier: GPL-2.0
"""A TCP relay on loopback that delays each direction. usage: delay.py PORT TARGET_PORT SECONDS"""
import asyncio
import contextlib
import sys

PORT, TARGET, DELAY = int(sys.argv[1]), int(sys.argv[2]), float(sys.argv[3])


async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    later = asyncio.get_running_loop().call_later
    with contextlib.suppress(OSError):
        while data := await reader.read(65536):
            later(DELAY, writer.write, data)
    later(DELAY, writer.close)


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    far_reader, far_writer = await asyncio.open_connection("127.0.0.1", TARGET)
    await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))


async def main() -> None:
    await (await asyncio.start_server(serve, "127.0.0.1", PORT)).serve_forever()


asyncio.run(main())
