"""A certificate authority, made with openssl."""

from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path

from process import run

PASSWORD = "interop-store-password"
NEW_KEY = ("-newkey", "rsa:2048", "-nodes")


@dataclass(frozen=True)
class Identity:
    """The files of a certificate. They are world-readable, for a proxy that runs as nobody."""

    certificate: Path
    key: Path
    # The key and the certificate in one file.
    pem: Path
    pkcs12: Path


class Authority:
    """Keeps its files in a directory."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self._key = directory / "ca.key"
        self.certificate = directory / "ca.pem"
        files: list[str | Path] = ["-keyout", self._key, "-out", self.certificate]
        run(["openssl", "req", "-x509", *NEW_KEY, "-subj", "/CN=interop CA", *files])
        self.certificate.chmod(0o644)

    def issue(self, name: str, host: str = "", days: int = 1) -> Identity:
        """Signs a certificate for a host, or else for a client. With -1 days, it has expired."""
        files = [self._directory / f"{name}.{suffix}" for suffix in ("crt", "key", "pem", "p12")]
        certificate, key, pem, pkcs12 = files
        extension = (
            f"subjectAltName={_general_name(host)}" if host else "extendedKeyUsage=clientAuth"
        )
        subject = ["-subj", f"/CN={name}", "-addext", extension]
        request = run(["openssl", "req", "-new", *NEW_KEY, *subject, "-keyout", key])
        signing = f"x509 -req -copy_extensions copy -days {days}".split()
        signer: list[str | Path] = ["-CA", self.certificate, "-CAkey", self._key]
        certificate.write_text(run(["openssl", *signing, *signer], stdin=request))
        pem.write_text(key.read_text() + certificate.read_text())
        export = ["pkcs12", "-export", "-passout", f"pass:{PASSWORD}"]
        run(["openssl", *export, "-in", pem, "-certfile", self.certificate, "-out", pkcs12])
        for file in files:
            file.chmod(0o644)
        return Identity(*files)

    def java_truststore(self) -> Path:
        """Writes the authority's certificate to a PKCS#12 file with keytool."""
        store = self._directory / "truststore.p12"
        options = ["-importcert", "-noprompt", "-storetype", "PKCS12", "-storepass", PASSWORD]
        run(["keytool", *options, "-file", self.certificate, "-keystore", store])
        return store


def _general_name(host: str) -> str:
    try:
        return f"IP:{ip_address(host)}"
    except ValueError:
        return f"DNS:{host}"
