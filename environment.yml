# The compiler, the libraries and the tools of ./dev up and ./dev test, for every Linux but Debian 12 and 13. ./dev puts them into
# .deps/conda with micromamba, mamba or conda, and on arm64 it reads linux-aarch64 for linux-64.
# The versions after "=" are close to Debian's, on which CI runs. The rows newest-* of ./dev nightly build without them.
channels:
  - conda-forge
  - nodefaults
dependencies:
  # clang 19 is the version that reads cmake/release.profdata.
  - clang=19
  - clangxx=19
  - lld=19
  - binutils
  - libgcc-devel_linux-64=14
  - libstdcxx-devel_linux-64=14
  - sysroot_linux-64=2.34
  - cmake>=3.25
  - ninja
  - pkg-config
  - ccache

  - c-ares
  - cli11
  - fmt
  - jemalloc
  - libboost-headers=1.88
  - libnghttp2
  - libprotobuf=3.21
  - liburing
  - libxcrypt
  - openssl
  - rocksdb=10
  - spdlog>=1.15
  - yaml-cpp
  - zlib
  - lz4-c

  - catch2
  - clang-format=19
  - curl
  - python=3.13
  - pytest
  - pytest-timeout
  - pytest-xdist
