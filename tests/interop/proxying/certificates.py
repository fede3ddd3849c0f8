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

    def java_truststore(self, kind: str = "PKCS12", password: str = PASSWORD) -> Path:
        """Writes the authority's certificate to a store with keytool."""
        store = self._directory / f"truststore.{kind.lower()}"
        options = ["-importcert", "-noprompt", "-storetype", kind, "-storepass", password]
        run(["keytool", *options, "-file", self.certificate, "-keystore", store])
        return store

    def jks_keystore(self, identity: Identity, password: str, key_password: str) -> Path:
        """Writes a key and its chain to a JKS file with keytool."""
        store = identity.pkcs12.with_suffix(".jks")
        source = ["-srckeystore", str(identity.pkcs12), "-srcstorepass", PASSWORD, "-srcalias", "1"]
        passwords = ["-deststorepass", password, "-destkeypass", key_password]
        target = ["-destkeystore", str(store), "-deststoretype", "JKS"]
        run(["keytool", "-importkeystore", "-noprompt", *source, *passwords, *target])
        return store


def _general_name(host: str) -> str:
    try:
        return f"IP:{ip_address(host)}"
    except ValueError:
        return f"DNS:{host}"
