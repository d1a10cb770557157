"""A runbook serves a member under systemd too: a step with kubectl or helm also gives the other way."""
import re
import unittest

from test_docs import Case, files

KUBERNETES = re.compile(r"\b(?:kubectl|helm) [a-z]")
SYSTEMD = re.compile(r"\b(?:systemd|systemctl|journalctl)\b")
BASICS = "(README.md#in-kubernetes-and-under-systemd)"


def steps(text):
    """Paragraphs, items of lists and rows of tables. A block of commands belongs to the step before it."""
    return re.split(r"\n\n(?! {4})|\n(?= *(?:-|\d+\.) |\|)", text)


def steps_for_kubernetes_alone(text):
    """A page whose two ways have nothing in common gives the second one in a section of its own."""
    if re.search(r"^## Under systemd\n(?:(?!## ).*\n)*?.*\bsystemctl [a-z]", text, re.MULTILINE):
        return []
    return [step.strip() for step in steps(text) if KUBERNETES.search(step) and not SYSTEMD.search(step)]


class Runbooks(Case):
    def test_the_rule(self):
        for text in ("- `kubectl logs POD`\n- `journalctl -u whitewater`", "Run:\n\n    helm upgrade ww\n\nSo much for systemd.",
                     "| a | `kubectl get pod` |\n| b | `systemctl status` |", "    helm rollback\n\n## Under systemd\n\n## Next\nsystemctl stop\n"):
            self.assertTrue(steps_for_kubernetes_alone(text), text)
        for text in ("1. `kubectl logs POD`, or\n   `journalctl -u whitewater`", "    helm rollback\n\n## Under systemd\n\n    systemctl stop\n"):
            self.assertFalse(steps_for_kubernetes_alone(text), text)

    def test_every_step_for_kubernetes_has_one_for_systemd(self):
        pages = files("docs/runbooks/*.md")
        self.assertTrue(pages)
        self.assert_none([f"{page.name}: no way for systemd: {step}" for page in pages for step in steps_for_kubernetes_alone(page.read_text())])

    def test_every_alert_leads_to_the_steps_that_all_share(self):
        """An alert links to its runbook, so its reader has not seen the README."""
        self.assert_none([f"{page.name} lacks the link {BASICS}" for page in files("*/Whitewater*.md") if BASICS not in page.read_text()])


if __name__ == "__main__":
    unittest.main()
