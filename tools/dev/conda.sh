# shellcheck shell=bash
# The packages of environment.yml from conda-forge, in .deps/conda. They need no root, and work on any Linux with glibc 2.34 or later.
# Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

conda_prefix=$PWD/.deps/conda
conda_stamp=$conda_prefix/environment.yml # what the environment was made of; it is written last

uses_conda() { [ -f "$conda_stamp" ] && [ "${WHITEWATER_DEV_PACKAGES:-conda}" = conda ]; }
if uses_conda; then export PATH=$conda_prefix/bin:$PATH; fi

# Prints the first of micromamba, mamba and conda that is installed. Their own setup often makes each a function of the user's shell,
# which a script does not see, and names the program in a variable.
conda_program() {
  local program
  for program in micromamba mamba conda "${MAMBA_EXE:-}" "${CONDA_EXE:-}"; do
    if [ -n "$program" ] && command -v "$program"; then return 0; fi
  done
  return 1
}

# environment.yml for this processor. An environment works only at the path where it was made, so the text names that too.
wanted_environment() {
  echo "# $conda_prefix"
  if [ "$(uname -m)" = aarch64 ]; then sed 's/linux-64/linux-aarch64/' environment.yml; else cat environment.yml; fi
}

# create_environment FOLDER TEXT: replaces FOLDER by the environment that TEXT describes. The new one must be made at its final path,
# so the old one is moved aside, and is put back if the installation fails.
create_environment() {
  local program log=$log_dir/conda.log
  program=$(conda_program) || die "micromamba, mamba or conda is needed, and none is on the PATH. See https://mamba.readthedocs.io"
  step "Installing the compiler and the libraries from conda-forge into ${1#"$PWD"/} (1 to 5 minutes and 2 GB; the output is in ${log#"$PWD"/})"
  if [ -f "$1/environment.yml" ]; then rm -rf "$1.old" && mv "$1" "$1.old"; fi
  rm -rf "$1"
  mkdir -p "$log_dir" "${1%/*}"
  printf '%s\n' "$2" >"$1.yml"
  CONDA_ALWAYS_YES=true MAMBA_ALWAYS_YES=true "$program" env create --prefix "$1" --file "$1.yml" </dev/null >"$log" 2>&1 || {
    if [ -d "$1.old" ]; then rm -rf "$1" && mv "$1.old" "$1"; fi
    tail -n 15 "$log" >&2
    die "${program##*/} could not install the packages; all of its output is in $log.
  It needs a way to conda-forge, and a Linux with glibc 2.34 or later. Without these, use Docker: docker compose up"
  }
  mv "$1.yml" "$1/environment.yml"
  rm -rf "$1.old"
}

install_from_conda() {
  local wanted
  wanted=$(wanted_environment)
  [ "$(cat "$conda_stamp" 2>/dev/null)" != "$wanted" ] || return 0
  create_environment "$conda_prefix" "$wanted"
  export PATH=$conda_prefix/bin:$PATH
  hash -r
}

# conda_cmake_options FOLDER: one on each line. They keep CMake from mixing in the libraries of the machine or of another environment.
conda_cmake_options() {
  printf '%s\n' "-DCMAKE_PREFIX_PATH=$1" "-DCMAKE_FIND_ROOT_PATH=$1" -DCMAKE_FIND_ROOT_PATH_MODE_PACKAGE=ONLY \
    "-DWHITEWATER_BOOST_INCLUDE_DIR=$1/include" "-DCMAKE_BUILD_RPATH=$1/lib"
}
