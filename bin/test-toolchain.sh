# shellcheck shell=bash
# Sourced after bin/toolchain.sh by the commands that check the project. The product runs on Java 17
# and Python 3.10, but its tests and linters need the current releases. What the machine lacks is
# installed from conda-forge.

# Prints the folder with a program of a package from conda-forge.
#   conda_folder PROGRAM PACKAGE
conda_folder() {
  local python=python3 venv=$home/target/installer-venv
  echo "$me: using $2 from conda-forge" >&2
  if ! command -v micromamba >/dev/null; then
    python=$venv/bin/python
    "$python" -c 'import rattler' 2>/dev/null || {
      python3 -m venv "$venv" &&
        "$python" -m pip install --quiet -c "$home/bin/test-requirements.txt" py-rattler
    } >&2 || refuse "cannot install $2; expected micromamba, or a python3 with its module venv"
  fi
  "$python" "$home/test-kit/src/main/python/conda_forge.py" "$1" "$2" || refuse "cannot install $2"
}

# Prints the home of a JDK from conda-forge.
#   conda_jdk VERSION
conda_jdk() {
  local folder
  folder=$(conda_folder java "openjdk=$1") || return
  echo "${folder%/bin}/lib/jvm"
}

# As find_java, but with a JDK 25 or newer, which is then also the Java of all child processes.
use_current_java() {
  find_java "a JDK"
  if ((version < 25)); then
    JAVA_HOME=$(conda_jdk 25.0.2) || exit
    export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
    find_java "a JDK"
  fi
  require_compiler
}

# Exports JAVA17_HOME, on which the tests of older releases of Spark and Flink run.
find_oldest_java() {
  local release
  for release in /usr/lib/jvm/*/release; do
    [[ -z ${JAVA17_HOME:-} ]] || break
    ! grep -qs '^JAVA_VERSION="17[."]' "$release" || JAVA17_HOME=${release%/release}
  done
  [[ -n ${JAVA17_HOME:-} ]] || JAVA17_HOME=$(conda_jdk 17.0.18) || exit
  export JAVA17_HOME
}

# Sets `python` to a Python of this feature release. Its last number is the one to install.
#   find_python RELEASE
find_python() {
  python=python${1%.*}
  "$python" -c 'import ensurepip, venv' 2>/dev/null ||
    python=$(conda_folder "$python" "python=$1")/$python || exit
}

# Sets `python` to the project's Python. Keep this release in step with .python-version.
find_current_python() {
  find_python 3.14.8
}
