"""Debian's Chromium without a window, driven over WebDriver's HTTP protocol. It reaches loopback addresses alone."""
import base64
import json
import os
import shutil
import signal
import socket

from harness import Client, Process, Skip, check, wait_for

TAB, ENTER, DOWN = "\ue004", "\ue007", "\ue015"
FLAGS = ("--headless", "--disable-gpu", "--disable-quic", "--disable-dev-shm-usage", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*")


class Browser:
    """A context manager. After a failure it leaves a screenshot in the scenario's folder."""

    def __init__(self, context):
        self.folder, self.session = context.folder, ""
        self.programs = [shutil.which(name) for name in ("chromium", "chromedriver")]
        if not all(self.programs):
            raise Skip("chromium or chromedriver is missing; ./dev install brings them")

    def __enter__(self):
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            port = probe.getsockname()[1]
        self.driver = Process([self.programs[1], f"--port={port}"], self.folder / "chromedriver.log",
                              {"PATH": os.environ["PATH"], "HOME": str(self.folder)})
        self.client = Client("127.0.0.1", port, timeout=120)
        flags = [*FLAGS, f"--user-data-dir={self.folder}/chromium", *(["--no-sandbox"] if os.geteuid() == 0 else [])]
        wanted = {"acceptInsecureCerts": True, "goog:loggingPrefs": {"browser": "ALL"},
                  "goog:chromeOptions": {"binary": self.programs[0], "args": flags}}
        try:
            wait_for("chromedriver listens", lambda: any("started successfully" in line for line in self.driver.lines()), 60)
            self.session = "/" + self.command("", capabilities={"alwaysMatch": wanted})["sessionId"]
            self.set_screen(1280, 900)
        except BaseException:
            self.end()
            raise
        return self

    def __exit__(self, kind, *_):
        try:
            if kind is not None:
                self.save_screenshot(self.folder / "failure.png")
            self.client.request("DELETE", f"/session{self.session}")
        finally:
            self.end()

    def end(self):
        os.killpg(self.driver.pid, signal.SIGKILL)
        self.driver.kill()

    def command(self, path, **arguments):
        reply = self.client.request("POST", f"/session{self.session}{path}", json.dumps(arguments))
        check(reply.status == 200, f"WebDriver {path}: {reply.body[:600]!r}")
        return reply.json["value"]

    def devtools(self, name, **parameters):
        return self.command("/goog/cdp/execute", cmd=name, params=parameters)

    def open(self, url):
        self.command("/url", url=url)

    def value(self, expression, *arguments):
        return self.command("/execute/sync", script=f"return {expression}", args=arguments)

    def text(self, selector="body"):
        """What a reader sees."""
        return self.value("[...document.querySelectorAll(arguments[0])].filter(node => node.checkVisibility()).map(node => node.innerText)"
                          ".join('\\n')", selector)

    def wait_text(self, selector, wanted, seconds=30):
        try:
            wait_for(f"{selector} shows {wanted!r}", lambda: wanted in self.text(selector), seconds, interval=0.1)
        except AssertionError as failure:
            raise type(failure)(f"{failure}; it shows {self.text(selector)!r}") from None

    def press(self, keys):
        actions = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.command("/actions", actions=[{"type": "key", "id": "keyboard", "actions": actions}])

    def set_screen(self, width, height, scheme="light"):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=width < 600)
        self.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": scheme}])

    def save_screenshot(self, path):
        width, height = self.value("[innerWidth, document.documentElement.scrollHeight]")
        shot = self.devtools("Page.captureScreenshot", captureBeyondViewport=True, clip=dict(x=0, y=0, width=width, height=height, scale=1))
        path.write_bytes(base64.b64decode(shot["data"]))

    def errors(self):
        """Of scripts and of the security policy, since the last call. A request that fails is none."""
        return [line["message"] for line in self.command("/se/log", type="browser") if line["level"] == "SEVERE" and line["source"] != "network"]
