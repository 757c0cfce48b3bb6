# shellcheck shell=bash
# Sourced by bin/test: runs some Java tests of one module. It uses these variables of bin/test:
#   all   whether the tests marked `slow` run too, and trials at their full length
#   seed  of the random tests; empty for their default

# Prints the test classes of a module whose names contain a pattern, as Surefire selects them.
#   test_classes MODULE PATTERN
test_classes() {
  local folders=("$1/src/test")
  # A connector's module for one release of its engine has the tests of the folder above it.
  [[ ! $1 =~ /[0-9.]+$ ]] || folders+=("${1%/*}/src/test")
  { find "${folders[@]}" -name "*$2*" \( -name '*Test.java' -o -name '*IT.java' \) 2>/dev/null || true; } |
    sed -E 's|.*/src/test/java[^/]*/||; s|\.java$||' | sort -u
}

#   test_module MODULE [PATTERN]
test_module() {
  (($# <= 2)) || refuse "too many arguments in '$*'; expected a module and one pattern" 2
  local module=${1%/} pattern=${2:-} methods='' classes
  [[ -f $module/pom.xml ]] ||
    refuse "no module '$module'; expected a folder with a pom.xml, such as core or server" 2
  [[ $pattern != *'#'* ]] || methods="#${pattern#*#}"
  classes=$(test_classes "$module" "${pattern%%#*}")
  [[ -n $classes ]] || refuse "no test class of '$module' has '${pattern%%#*}' in its name" 2

  # Nested classes are named apart. Full names keep the tests of the modules below it out.
  local selected='' class
  for class in $classes; do
    selected+="${selected:+,}$class$methods,$class\$*$methods"
  done
  local options=(--batch-mode --no-transfer-progress --activate-profiles engines)
  options+=(-pl "$module" -am "-Dtest=$selected" -Dsurefire.failIfNoSpecifiedTests=false)
  options+=(-Denforcer.skip ${seed:+"-Dvicinal.seed=$seed"})
  $all || options+=(-DexcludedGroups=slow -Dvicinal.sample=true)
  if grep -q 'IT$' <<<"$classes"; then
    # These need the packaged jars, so all selected tests run once, after the packaging.
    options+=(-DskipUnitTests verify)
  else
    options+=(test)
  fi
  local log=target/test-module.log
  mkdir -p target
  MAVEN_OPTS=${MAVEN_OPTS:--XX:+UseParallelGC -Xms1g -XX:MetaspaceSize=512m} \
    ./mvnw "${options[@]}" 2>&1 | tee "$log" |
    { grep --line-buffered -E '^\[ERROR\]|Tests run:|Compiling [0-9]|BUILD|Total time' || true; }
  if ! grep -qE 'Tests run: [1-9]' "$log"; then
    ! $all || refuse "no test of '$module' matches '$pattern'" 2
    refuse "no quick test of '$module' matches '$pattern'; correct the pattern, or add --all for slow tests" 2
  fi
  $all || echo "$me: tests marked slow were left out; add --all to run them too"
}
