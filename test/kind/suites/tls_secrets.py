"""The Secrets of the TLS test, as maps from file name to text, and certificates that openssl issues with the authorities in them."""
import base64
import pathlib
import tempfile

from kube import run
from writer import NAME as WRITER


def read(chart, name):
    return {key: base64.b64decode(value).decode() for key, value in chart.kube.json("get", "secret", name)["data"].items()}


def write(chart, name, files):
    """On the server's side, because kubectl warns about a Secret that the chart has made."""
    chart.kube.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": files}, "--server-side", "--force-conflicts")


def new_key():
    return run(["openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"], 30).stdout


def issue(authority, common_name, *extensions):
    """A new key and its certificate for 30 days, with the certificate of the authority."""
    files = {**authority, "tls.key": new_key()}
    added = [word for one in ("basicConstraints=CA:FALSE", *extensions) for word in ("-addext", one)]
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            pathlib.Path(folder, name).write_text(text)
        done = run(["openssl", "req", "-x509", "-key", f"{folder}/tls.key", "-CA", f"{folder}/ca.crt", "-CAkey", f"{folder}/ca.key",
                    "-days", "30", "-subj", f"/CN={common_name}", *added], 30)
    return {"ca.crt": files["ca.crt"], "tls.crt": done.stdout, "tls.key": files["tls.key"]}


def of_client(chart, authority_name):
    return issue(read(chart, authority_name), WRITER, "extendedKeyUsage=clientAuth")


def renew(chart, name):
    old = read(chart, name)
    hosts = run(["openssl", "x509", "-noout", "-ext", "subjectAltName"], 30, stdin=old["tls.crt"]).stdout.splitlines()[1]
    write(chart, name, issue(old, name, "subjectAltName=" + hosts.strip().replace("IP Address", "IP"), "extendedKeyUsage=serverAuth,clientAuth"))


def revocation_list(authority, certificate=None):
    """The files of a Secret for `crlSecret`."""
    with tempfile.TemporaryDirectory() as folder:
        config = f"[ca]\ndefault_ca = own\n[own]\ndatabase = {folder}/index\ndefault_md = sha256\ndefault_crl_days = 30\n"
        for name, text in {**authority, "index": "", "config": config, "withdrawn": certificate or ""}.items():
            pathlib.Path(folder, name).write_text(text)
        command = ["openssl", "ca", "-config", f"{folder}/config", "-cert", f"{folder}/ca.crt", "-keyfile", f"{folder}/ca.key"]
        if certificate:
            run([*command, "-revoke", f"{folder}/withdrawn"], 30)
        return {"ca.crl": run([*command, "-gencrl"], 30).stdout}
