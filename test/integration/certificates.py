"""Certificates for the scenarios, made with openssl: authorities, and what they sign."""
import pathlib
import subprocess


def openssl(*arguments, stdin=None):
    subprocess.run(["openssl", *map(str, arguments)], check=True, capture_output=True, input=stdin, timeout=30)


class Authority:
    """A certificate authority in a folder of its own. `file` is its certificate."""

    def __init__(self, folder, name):
        self.folder = pathlib.Path(folder) / name
        self.folder.mkdir(parents=True)
        self.file, self.key = self.folder / "ca.crt", self.folder / "ca.key"
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", 30, "-subj", f"/CN={name}",
                "-keyout", self.key, "-out", self.file, "-addext", "basicConstraints=critical,CA:true",
                "-addext", "keyUsage=critical,keyCertSign,cRLSign")
        (self.folder / "index.txt").touch()
        (self.folder / "ca.cnf").write_text(
            f"[ca]\ndefault_ca=own\n[own]\ndatabase={self.folder}/index.txt\ncertificate={self.file}\nprivate_key={self.key}\n"
            "default_md=sha256\ndefault_crl_days=30\n")

    def sign(self, name, use, addresses=(), days=30, rsa_bits=None, more=""):
        """The files of a certificate and of its key. `use`: serverAuth or clientAuth. `more`: lines with further extensions."""
        certificate, key, request = (self.folder / f"{name}.{ending}" for ending in ("crt", "key", "csr"))
        kind = (f"rsa:{rsa_bits}",) if rsa_bits else ("ec", "-pkeyopt", "ec_paramgen_curve:prime256v1")
        openssl("req", "-newkey", *kind, "-nodes", "-subj", f"/CN={name}", "-keyout", key, "-out", request)
        names = ",".join(["DNS:" + name, *(f"IP:{address}" for address in addresses)])
        extensions = self.folder / f"{name}.ext"
        extensions.write_text(f"subjectAltName={names}\nextendedKeyUsage={use}\n{more}\n")
        openssl("x509", "-req", "-in", request, "-CA", self.file, "-CAkey", self.key, "-CAcreateserial", "-days", days,
                "-extfile", extensions, "-out", certificate)
        return certificate, key

    def withdraw(self, certificate):
        """The file of the list that names this certificate."""
        revoked = self.folder / "revoked.crl"
        openssl("ca", "-config", self.folder / "ca.cnf", "-revoke", certificate)
        openssl("ca", "-config", self.folder / "ca.cnf", "-gencrl", "-out", revoked)
        return revoked
