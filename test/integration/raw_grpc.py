"""Just enough HTTP/2 for a gRPC client that reads only when a test says so. It keeps to the windows of the member."""
import collections
import socket

from harness import RAFT_PORT, check

DATA, HEADERS, RESET, SETTINGS, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 7, 8
INITIAL_WINDOW_SIZE = b"\0\4"


def frame(kind, flags, stream, body):
    return len(body).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + body


def field(number, content):
    """A field of protobuf that holds bytes or a message."""
    out, size = bytearray([number << 3 | 2]), len(content)
    while size > 127:
        out.append(size & 127 | 128)
        size >>= 7
    return bytes(out) + bytes([size]) + content


class RawGrpc:
    def __init__(self, member, stream_window=1 << 30):
        self.socket = socket.create_connection((member.address, RAFT_PORT), 60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input, self.window, self.last = self.socket.makefile("rb"), 65535, -1
        self.received, self.ended, self.resets = collections.Counter(), set(), {}
        self.returned = collections.Counter()  # to the windows of the streams
        self.members_stream_window = 65535
        self.has_goaway = False
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, INITIAL_WINDOW_SIZE + stream_window.to_bytes(4, "big"))
                            + frame(WINDOW_UPDATE, 0, 0, b"\x7f\0\0\0"))

    def close(self):
        self.input.close()
        self.socket.close()

    def read_until(self, condition):
        while not condition():
            head = self.input.read(9)
            check(len(head) == 9, "the connection stays open")
            kind, flags, stream = head[3], head[4], int.from_bytes(head[5:], "big")
            body = self.input.read(int.from_bytes(head[:3], "big"))
            if kind == WINDOW_UPDATE and stream == 0:
                self.window += int.from_bytes(body, "big")
            elif kind == WINDOW_UPDATE:
                self.returned[stream] += int.from_bytes(body, "big")
            elif kind == SETTINGS and not flags & 1:
                settings = {body[at:at + 2]: int.from_bytes(body[at + 2:at + 6], "big") for at in range(0, len(body), 6)}
                self.members_stream_window = settings.get(INITIAL_WINDOW_SIZE, self.members_stream_window)
                self.socket.sendall(frame(SETTINGS, 1, 0, b""))
            elif kind == HEADERS and flags & 1:
                self.ended.add(stream)
            elif kind == RESET:
                self.resets[stream] = int.from_bytes(body, "big")
            elif kind == GOAWAY:
                self.has_goaway = True
            elif kind == DATA:
                self.received[stream] += len(body)

    def call(self, method, message, is_last=True, cancel_after=None, metadata=None):
        """Returns the stream. `cancel_after`: it is reset after so many bytes of the message."""
        data = (b"\0" + len(message).to_bytes(4, "big") + message)[:cancel_after]
        self.last += 2
        fields = {":method": "POST", ":scheme": "http", ":path": "/etcdserverpb." + method, "content-type": "application/grpc", **(metadata or {})}
        out = frame(HEADERS, 4, self.last, b"".join(bytes([0, len(k)]) + k.encode() + bytes([len(v)]) + v.encode() for k, v in fields.items()))
        for at in range(0, len(data), 16384):
            part = data[at:at + 16384]

            def may_send():
                return self.window >= len(part) and at + len(part) <= self.members_stream_window + self.returned[self.last]
            if not may_send():
                self.socket.sendall(out)
                out = b""
                self.read_until(lambda: may_send() or self.last in self.resets)
                if self.last in self.resets:
                    return self.last
            self.window -= len(part)
            out += frame(DATA, int(is_last and not cancel_after and at + len(part) == len(data)), self.last, part)
        self.socket.sendall(out + (frame(RESET, 0, self.last, b"\0\0\0\x08") if cancel_after else b""))
        return self.last
