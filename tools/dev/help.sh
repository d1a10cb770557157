# shellcheck shell=bash
# ./dev help. Sourced by ./dev, also in bash 3.2.

daily_commands() {
  cat <<'HELP'
usage: ./dev COMMAND

  up [--members N]    install what a cluster needs, build, and start N members (3) on 127.8.90.x; 4 to 9 minutes the first time
  status              show the members of the running cluster
  down [--wipe]       end the cluster; --wipe also removes its data
  build [PRESET [TARGET...]]  install what all tests need, and build a CMake preset (release), everything or some targets
  test                the first tier of tests: format, layers, unit tests, 100 seeds, about 40 scenarios; 4 to 8 minutes after `up`
  check               the second tier: everything else that CI runs; 20 to 40 minutes; needs Debian 12 or 13, and root
HELP
}

side_effects() {
  cat <<'HELP'
The cluster's data and logs are in .run/, builds in build/, and fetched programs in .deps/. Outside this folder:
  - On Debian 12 and 13 the commands install Debian packages, by sudo if need be. Where systemd runs, those that install nsd, unbound,
    prometheus, postgresql or patroni first mask that service, so that it takes no port. `up` and `test` install none of these.
  - ccache, Go, npm and micromamba, mamba or conda fill their caches in your home folder. Tests write into the temporary folder.
  - `image`, `package --check`, `kind`, `release` and some rows of `nightly` add images or a cluster to Docker.
HELP
}

further_commands() {
  cat <<'HELP'
  up --build-dir DIR  use the executables of DIR (build/release) as they are, without installing or building
  check --quick       leave out clang-tidy and fuzzing. `test` takes --quick too, and never runs these
  test --only STEP    one step of either tier; `check` takes it too. The first tier has layers, format, unit-1 and integration-1.
                        The second has kind, tools, unit-2, integration-2, shellcheck, python, seccomp, headers, tidy, package, chart,
                        workflows, go and fuzz. `unit` and `integration` run both of their parts
  install [--print]   install what the build and all tests need, and say why; --print only lists the Debian packages
     [--test]            only what `up` and `test` need; --minimal: only what `up` needs; --build: only what the build needs
                        The packages are Debian's on Debian 12 and 13. Elsewhere, or without root and sudo, they come from conda-forge.
                        WHITEWATER_DEV_PACKAGES=debian or =conda chooses one source for all commands, and =system installs nothing

  nightly [--minutes N]  the stalest of the checks outside CI that fit into N minutes (480); --help tells more
     [--list]            the checks, and where each last passed; --only ROW runs one
     [--record]          write the results of this clone into test/nightly.txt, once for each version
  release-test        what every version must pass: images, kind, an upgrade, sanitizers, the nemesis and seeds; the row `release` of nightly
     [--only PART]       one part; --list shows them
  release [--key FILE]  the packages, the chart and the images of this version in build/dist, with an SBOM and checksums, which the key signs
  site                the manual as a site with search, in build/site

  upgrade-test        build an earlier commit, and run its members in one cluster with today's
     [--from COMMIT]     that commit (cf8a4a8), or `last` for the last version; --binary FILE names an executable instead
     [--jobs N]          so many scenarios at a time; --build-only runs none
     [--build-dir DIR]   use today's executables of DIR as they are
  operator-test       a random operator follows the manual, with slips; no write may be lost, and the advice of doctor must work
     [--seeds N]         so many fresh seeds (5); --minutes N begins new ones for so long, and --seed S repeats one
     [--from COMMIT]     a third of the seeds begin with that commit, or with `last`, and upgrade; --help tells more
  backup-test [--only PART]  moves from and to etcd 3.4, 3.6 and 3.7, a real S3 server, and 100 backups under kills
  standby-test [--only PART]  takeovers from etcd 3.4 to 3.7 under load and under kube-apiserver, and 100 under faults
  sickness-test [--only PART] sick members, also under kube-apiserver and npm's etcd3
  clients-test        a table of faults and clients, on Whitewater and on etcd: no client may lose more here; needs root
     [--only REGEX] [--list] [--jobs N] [--network-threads N] [--build-dir DIR]  --help tells more
  asan-test [--only PART] [--jobs N]  the integration scenarios under AddressSanitizer and UBSan
  tsan-test [--only PART] [--jobs N]  the same under ThreadSanitizer, with network threads
  newcomer-test SYSTEM  follow the README in a bare root: conda (no apt, no root), debian-12 or debian-13; needs root
  compose-test        `docker compose up` in a clone with Windows' line ends and without links, then `up --scale` under writes
  newest-test COMPILER [PACKAGE...]  plain CMake with conda-forge's newest libraries and clang or gcc, and the unit tests
  debian13-test       in a root of Debian 13: build the package, install it, and run three members
  arm64-test          the same for arm64, cross-built and under qemu-user, and the unit tests

  soak [--seeds N]    N seeds (10,000) of the simulator, other ones each time; --start S repeats those from S on
  fuzz [--minutes N] [TARGET...]  each fuzz target, or those named, for N minutes (10); what they learn stays in build/fuzz/corpus

  model               search the model of the consensus rules with spin; each planted mistake must be found
     [--only REGEX]      the rows whose names match; --list shows them

  endure [--minutes N]  real clients against three members for N minutes (18): calm, faults, flipped bits; --help tells more
     [--mirror]          instead: etcdctl make-mirror copies 500 MB from a real etcd, compared key by key

  faults matrix       damage one file of one member, in 192 cases: none may need a person; --help tells more
     [--only REGEX] [--jobs N] [--seed N]
  faults power        cut the power of three members under writes; needs root
     [--errors]          instead: a disk fails, turns read-only, or has an unreadable sector

  nemesis [--minutes N]  random faults that overlap, for N minutes (5), judged by etcd's model; needs root; --help lists the faults
     [--seed S] [--only FAULT,...] [--network-threads N] [--build-dir DIR]

  bench               throughput, latency, memory, TLS, disturbances and backups, beside etcd; --help lists the rows
     [--only REGEX]      the rows whose names match; all take about 30 minutes
     [--before PATH|COMMIT]  beside an earlier build instead: says which rows have changed beyond the noise
     [--record]          write docs/performance.md

  compat              run etcd's and Kubernetes' own tests against Whitewater, and write docs/compatibility.md
     [--only REGEX]      the tests whose SUITE/NAME matches, such as etcd/TestWatch; --resume goes on with a run that was interrupted

  package [FORM...]   build the Debian package (deb), the archive for any Linux (archive) and the Helm chart (chart) into build/package
     [--check]           then install every form into bare containers, and use, restore and upgrade it there; --help tells more

  image               build the container images whitewater:1, whitewater:1-minimal (no shell) and whitewater:1-etcd (for kubeadm)
     [--from-build DIR]  with the executables of DIR (build/release), without compiling in the image
     [--check]           build nothing; try them in containers (test/image)

  kind up             a Kubernetes cluster with kind, or the one that KUBECONFIG names, with the image loaded
  kind test readme      the chart's README word for word, from the image on; a killed leader, growth and shrink under writes
  kind test discovery   the example manifests (test/kind/manifests) on it, with failures under load
     [--only OPTION/STEP]  a part of it; --list shows the options and steps
  kind test chart       the Helm chart on it: every example of values, then install, grow, shrink, uninstall
  kind test tls         the chart with TLS and users on it: secrets and certificates are rotated under load
  kind test backup      the chart's backup on it: lost volumes are restored by the runbooks
  kind test move        a control plane that was born on etcd moves to Whitewater and back, on a node of its own
  kind test takeover-chart    the chart takes over from a StatefulSet of etcd, by the manual
  kind test takeover-kubeadm  three control-plane nodes move from etcd without a failed write, on nodes of their own
  kind test undo-chart        a deleted namespace comes back by the runbook, from the chart's backup
  kind test undo-kubeadm      the same on a kubeadm node of its own
  kind test control-plane  kubeadm with Whitewater as its etcd, from init to reset under load, on nodes of its own
  kind bench [SCENARIO...]  the benchmark on it, beside etcd: installation, speed, failures; --list, --quick, --record
  kind down           remove what `kind up` made

  help [all]          the daily commands, or this text
HELP
}

show_help() { # [all]
  case "$*" in
    "")
      daily_commands
      say ""
      say "./dev help all shows the other commands and options."
      ;;
    all)
      daily_commands
      say ""
      further_commands
      ;;
    *) die "help: unknown argument \"$*\" (./dev help, or ./dev help all)" ;;
  esac
  say ""
  side_effects
}
