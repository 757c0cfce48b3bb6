"""JSON over HTTPS to a loopback address, and certificates for it."""

import http.client
import ipaddress
import json
import socket
import ssl
import subprocess
import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any


class StatusError(Exception):
    def __init__(self, status: int, body: str) -> None:
        super().__init__(f"{status}: {body}")
        self.status = status


FAILURES = (OSError, http.client.HTTPException, StatusError)


@dataclass(frozen=True)
class Endpoint:
    """A server whose certificate must be for `host`."""

    address: tuple[str, int]
    host: str
    tls: ssl.SSLContext
    token: str = ""

    def __call__(self, method: str, path: str, body: Any = None) -> Any:
        assert ipaddress.ip_address(self.address[0]).is_loopback
        headers = {
            "Authorization": f"Bearer {self.token}",
            "Content-Type": f"application/{'merge-patch+' if method == 'PATCH' else ''}json",
        }
        with closing(http.client.HTTPConnection(*self.address)) as connection:
            plain = socket.create_connection(self.address, timeout=60)
            connection.sock = self.tls.wrap_socket(plain, server_hostname=self.host)
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read().decode()
        if response.status >= 300:
            raise StatusError(response.status, text)
        return json.loads(text) if text.startswith("{") else text

    def answers(self, path: str) -> bool:
        try:
            self("GET", path)
        except FAILURES:
            return False
        return True


def self_signed(folder: Path, *hosts: str) -> tuple[Path, Path]:
    """A certificate, and its key in SEC 1, as cert-manager writes it."""
    certificate, key = folder / "tls.crt", folder / "tls.key"
    names = ",".join(["IP:127.0.0.1", *(f"DNS:{host}" for host in hosts)])
    for arguments in (
        ["ecparam", "-genkey", "-noout", "-name", "prime256v1", "-out", key],
        ["req", "-x509", "-key", key, "-subj", "/CN=test", "-addext", f"subjectAltName={names}",
         "-out", certificate],
    ):
        subprocess.run(["openssl", *arguments], check=True)
    return certificate, key


def until[T](condition: Callable[[], T], what: str) -> T:
    deadline = time.monotonic() + 900
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.5)
    return result
