"""From a real etcd to Whitewater and back: by snapshots, and by the `etcd` program on etcd's own directory."""
import shutil
import subprocess

from backups import PASSWORDS, Store, check_same, run
from etcd_programs import ENVIRONMENT, Etcdctl, fetch, folder_of
from harness import check, wait_for
from import_table import Site, check_manual, digests_of, run_rows
from scenarios_etcd_membership import found, servers

FLAGS = ("--bcrypt-cost=4",)


def restore_by_etcd(programs, file, server, cluster=()):
    tool = programs / "etcdutl" if (programs / "etcdutl").exists() else programs / "etcdctl"
    members = ",".join(f"{one.name}={one.peer_url}" for one in cluster or [server])
    shutil.rmtree(server.data_dir, ignore_errors=True)
    for line in (["status", file], ["restore", file, "--data-dir", server.data_dir, "--name", server.name, "--initial-cluster", members,
                                    "--initial-advertise-peer-urls", server.peer_url]):
        done = subprocess.run([tool, "snapshot", *line], capture_output=True, text=True, timeout=120, env=ENVIRONMENT)
        check(done.returncode == 0, f"{tool.name} snapshot {line[0]}: {done.stderr[-1500:]}")


def start(server, program, cluster=()):
    server.program = program
    server.restart("--initial-advertise-peer-urls", server.peer_url, *FLAGS,
                   "--initial-cluster", ",".join(f"{one.name}={one.peer_url}" for one in cluster or [server]))


def store_of(server):
    """Once it has a leader. etcd 3.4 has no /readyz."""
    server.wait_line("ready to serve client requests")
    server.log.write_text("")
    return Store(server.host, 2379)


def save(server, file):
    Etcdctl(server.client_url).out("snapshot", "save", file, "--user", f"root:{PASSWORDS['root']}")


def there_and_back(context, release):
    programs, ours, file = folder_of(release), context.build_dir / "compat/etcd", context.folder / "moved.db"
    with servers(context, 1) as (server,):
        def check_holds(what):
            store = store_of(server).as_root()
            check_same(store.everything(), wanted, what)
            store.check_guarded()
            return store
        start(server, programs / "etcd")
        wanted = store_of(server).fill().everything()
        save(server, file)
        server.process.stop()

        untouched = digests_of(server.data_dir / "member")
        start(server, ours)
        check_holds("the directory of the stopped etcd")
        server.kill()
        check(digests_of(server.data_dir / "member.imported") == untouched, "etcd's files were changed")
        start(server, programs / "etcd")
        check(server.process.child.wait(30) != 0 and "not a directory" in server.log.read_text(), "etcd is not kept out")
        server.log.write_text("")
        shutil.rmtree(server.data_dir)
        run(context, "snapshot", "restore", file, "--keep-revisions", "--data-dir", server.data_dir)
        start(server, ours)
        check_holds("our restore of etcd's snapshot")
        server.kill()
        restore_by_etcd(programs, file, server)
        start(server, ours)
        store = check_holds("etcd's restore of its snapshot")

        store.change_keys(3, 15)
        store.call("auth/user/changepw", name="reader", password=PASSWORDS["reader"])
        wanted = store.everything()
        save(server, file)
        server.kill()
        restore_by_etcd(programs, file, server)
        start(server, programs / "etcd")
        store = check_holds("etcd on our snapshot")
        # bbolt checks the shape of the tree only when it deletes.
        store.change_keys(4, 15)
        store.call("kv/compaction", revision=store.revision(), physical=True)
        wanted = store.present()
        save(server, file)
        server.kill()

        # A revision that was moved forward stays so, in both directions.
        shutil.rmtree(server.data_dir)
        run(context, "snapshot", "restore", file, "--data-dir", server.data_dir)
        start(server, ours)
        revision = store_of(server).as_root().revision()
        save(server, file)
        server.kill()
        restore_by_etcd(programs, file, server)
        start(server, programs / "etcd")
        store = store_of(server).as_root()
        check_same(store.present(), wanted, "etcd on a restored cluster's snapshot")
        check(store.put("next", "1") == revision + 1, "etcd goes on at another revision")


def scenario_etcd_3_4(context):
    """etcd 3.4 to Whitewater in three ways and back: every key at every revision, every lease and permission is equal.
    Keys of its v2 API are named."""
    there_and_back(context, "3.4")
    run_rows("v2", Site(context, folder_of("3.4")))


def scenario_etcd_3_6(context):
    """The same with etcd 3.6."""
    there_and_back(context, "3.6")


def scenario_etcd_3_7(context):
    """The same with etcd 3.7."""
    there_and_back(context, "3.7")


def check_refused(server, program, why):
    before = digests_of(server.data_dir)
    start(server, program)
    check(server.process.child.wait(30) == 3 and why in server.process.lines()[-1], f"not refused with {why!r}: {server.process.lines()[-1:]}")
    check(digests_of(server.data_dir) == before, f"the refusal with {why!r} has changed the directory")


def scenario_before_an_import(context):
    """Each row of docs/moving.md is tested. A directory that may lack writes is refused, and the way out works."""
    check_manual()
    run_rows("before", Site(context, fetch()))


def scenario_during_an_import(context):
    """A kill or a full volume at every step, and a second start: etcd's files stay whole, and the next start has all data."""
    run_rows("during", Site(context, fetch()))


scenario_during_an_import.limit_seconds = 600


def scenario_after_an_import(context):
    """Nothing old passes for current data, whatever is started, copied, deleted or moved in. One step takes the import back."""
    run_rows("after", Site(context, fetch()))


def scenario_habits_of_etcd(context):
    """Restored data serves with the state `existing`. A member is replaced by remove, add and `rm -r member`, also one that was down."""
    file = context.folder / "saved.db"
    with servers(context, 2) as (first, second):
        found([first])
        first.ctl.out("put", "key", "kept")
        first.ctl.out("snapshot", "save", file)
        first.kill()
        shutil.rmtree(first.data_dir)
        run(context, "snapshot", "restore", file, "--data-dir", first.data_dir)
        first.start([first], "existing")
        first.wait_ready()

        def join():
            second.start([first, second], "existing")
            wait_for("the learner has the key", lambda: "kept" in second.ctl.run("get", "key", "--consistency=s", "--command-timeout=1s").stdout, 40)
        old_id = first.add(second, "--learner")
        join()
        second.kill()
        first.insist("member", "remove", f"{old_id:x}")
        new_id = first.add(second, "--learner")
        (second.data_dir / "member").unlink()
        second.start([first, second], "existing")
        check(second.process.child.wait(40) == 8 and "joins again" in second.process.lines()[-1], f"{second.process.lines()[-1:]}")
        join()
        check(second.status()["header"]["member_id"] == new_id, "it is not the member that was added")
        check((second.data_dir / f"removed-{old_id:016x}/identity").exists(), "the old data was not kept")


def scenario_three_members(context):
    """One stopped member of three is refused.
    Directories that etcdutl made for three found one cluster, also where the flags name only one member."""
    ours, file = context.build_dir / "compat/etcd", context.folder / "moved.db"
    with servers(context, 3) as cluster:
        for server in cluster:
            start(server, fetch() / "etcd", cluster)
        wanted = store_of(cluster[0]).fill().everything()
        save(cluster[0], file)
        cluster[0].process.stop()
        check_refused(cluster[0], ours, "it is one of 3 members")
        for server in cluster:
            server.kill()
            server.log.write_text("")
            restore_by_etcd(fetch(), file, server, cluster)
        start(cluster[0], ours)  # it is restarted while it waits for the others
        cluster[0].wait_line("I am ")
        for server in cluster:
            start(server, ours)
        for server in cluster:
            store = store_of(server).as_root()
            check_same(store.everything(), wanted, server.name)
        check(len(store.call("cluster/member/list")["members"]) == 3, "they are not one cluster")
