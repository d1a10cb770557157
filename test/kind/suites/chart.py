"""The Helm chart on a real cluster, in a namespace with Pod Security `restricted`.

Each step builds on the ones before it. A step that fails leaves logs, descriptions and events in a folder and ends the run."""
import chart_clients
import chart_damage
import chart_helm4
import chart_repairs
import chart_sizes
import chart_volumes
from release import Chart
from steps import run_on_chart

STEPS = {"dry-run": (chart_sizes.dry_run, 400), "install": (chart_sizes.install, 240), "test": (Chart.test, 200),
         "auto-sync": (chart_clients.auto_sync, 900),
         "grow": (chart_sizes.grow, 400), "shrink": (chart_sizes.shrink, 400), "grow-again": (chart_sizes.grow_again, 400),
         "refuse-to-shrink": (chart_sizes.refuse_to_shrink, 400), "enlarge": (chart_sizes.enlarge, 300), "uninstall": (chart_sizes.uninstall, 200),
         "follow-the-leader": (chart_sizes.follow_the_leader, 600),
         "lose-the-first-volume": (chart_volumes.lose_the_first_volume, 700), "two-clusters": (chart_volumes.two_clusters, 1200),
         "copy-the-volumes": (chart_volumes.copy_the_volumes, 900), "heal-a-damaged-table": (chart_damage.heal_a_damaged_table, 600),
         **chart_repairs.STEPS,
         "shrink-with-helm-4": (chart_helm4.shrink_after_kubectl_scale, 900)}


def main(parser):
    return run_on_chart("chart", parser, STEPS, without_install="dry-run")
