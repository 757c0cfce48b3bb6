package io.vicinal.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The direction of dependencies between packages, and who may name what is not ours. */
class PackagesTest {
  private static final Reactor REACTOR = Reactor.read();
  private static final String CLUSTER = "io.vicinal.cluster";

  private static final String RATIS_INTERNALS = "io.vicinal.cluster.raft.ratis.RatisInternals";
  private static final List<String> REFLECTION =
      List.of(
          "java.lang.reflect",
          "java.lang.invoke.MethodHandles",
          "sun.misc.Unsafe",
          "org.apache.ratis.util.ReflectionUtils");

  /** Foreign packages, and the families of modules whose main classes may name them. */
  private static final Map<String, Set<String>> KEPT_TO =
      Map.ofEntries(
          Map.entry("jdk.incubator.vector", Set.of("simd", "benchmarks")),
          Map.entry("org.apache.lucene", Set.of("core", "benchmarks")),
          Map.entry("org.apache.ratis", Set.of("cluster")),
          Map.entry("org.apache.flink", Set.of("flink-connector", "examples", "benchmarks")),
          Map.entry("org.apache.spark", Set.of("spark-datasource", "examples", "benchmarks")),
          Map.entry(
              "org.apache.kafka",
              Set.of("flink-connector", "kafka-connector", "examples", "benchmarks")),
          Map.entry("org.eclipse.jetty", Set.of("server")),
          Map.entry("software.amazon", Set.of("server")),
          Map.entry("com.azure", Set.of("stores")),
          Map.entry("com.google.cloud", Set.of("stores")),
          Map.entry("org.apache.parquet", Set.of("tools", "arrow", "formats")),
          Map.entry(
              "org.apache.hadoop", Set.of("tools", "spark-datasource", "examples", "benchmarks")),
          Map.entry(
              "picocli",
              Set.of("server", "tools", "kafka-connector", "deploy", "examples", "benchmarks")),
          Map.entry("io.fabric8", Set.of("deploy")),
          Map.entry("dev.langchain4j", Set.of("integrations")),
          Map.entry("org.springframework", Set.of("integrations")),
          Map.entry("ai.djl", Set.of("embedding")),
          Map.entry("ai.onnxruntime", Set.of("embedding")),
          Map.entry("org.junit", Set.of("test-kit")),
          Map.entry("org.assertj", Set.of("test-kit")),
          Map.entry(
              "org.apache.arrow.flight",
              Set.of("client", "server", "spark-datasource", "flink-connector", "benchmarks")));

  /** What a module that has no network does not name. */
  private static final List<String> NETWORK =
      List.of(
          "java.net.Socket",
          "java.net.ServerSocket",
          "java.net.DatagramSocket",
          "java.net.URLConnection",
          "java.net.http",
          "java.nio.channels.SocketChannel",
          "java.nio.channels.ServerSocketChannel",
          "javax.net",
          "io.grpc",
          "io.netty");

  private static final Set<String> WITHOUT_NETWORK =
      Set.of("api", "arrow", "core", "simd", "protocol");

  /** Modules with a cycle of packages that stays, and why. */
  private static final Map<String, String> CYCLES =
      Map.of("api", "requests hold filters, which are bound to a schema; see also ApiPackagesTest");

  /** With {@code -Dmaven.test.skip} the rules for tests passed, and had not read one. */
  @Test
  void findsWhatWasCompiled() {
    List<Path> missing = new ArrayList<>();
    for (MavenModule module : REACTOR.modules()) {
      if (!module.mainSources().isEmpty() && !Files.isDirectory(module.mainClasses())) {
        missing.add(module.mainClasses());
      }
      if (!module.testSources().isEmpty() && !Files.isDirectory(module.testClasses())) {
        missing.add(module.testClasses());
      }
    }
    assertThat(missing).as("compile the modules, with their tests").isEmpty();
  }

  @Test
  void keepsForeignNamesToTheModulesThatAreForThem() {
    List<String> offenders = new ArrayList<>();
    KEPT_TO.forEach((foreign, families) ->
        Classes.others(REACTOR, families)
            .forEach(module -> offenders.addAll(naming(module, List.of(foreign)))));
    assertThat(offenders).isEmpty();
  }

  @Test
  void namesNoNetworkBelowTheClient() {
    List<String> offenders = new ArrayList<>();
    Classes.modules(REACTOR, WITHOUT_NETWORK)
        .forEach(module -> offenders.addAll(naming(module, NETWORK)));
    assertThat(offenders).isEmpty();
  }

  @Test
  void namesTheNetworkInOnePackageOfEmbedding() {
    assertThat(Classes.modules(REACTOR, Set.of("embedding")))
        .flatMap(module -> naming(module, NETWORK))
        .allMatch(each -> each.startsWith("io.vicinal.embedding.endpoint."));
  }

  @Test
  void namesNothingButTheJdkInTheApi() {
    List<String> offenders = new ArrayList<>();
    for (MavenModule module : Classes.modules(REACTOR, Set.of("api"))) {
      offenders.addAll(naming(module, List.of("com", "org", "io.netty", "io.grpc")));
    }
    assertThat(offenders).filteredOn(each -> !each.contains("org.jspecify")).isEmpty();
  }

  @Test
  void namesRatisInOnePackage() {
    Set<String> packages = new TreeSet<>();
    for (MavenModule module : Classes.modules(REACTOR, Set.of("cluster"))) {
      dependencies(module)
          .filter(dependency -> isIn(dependency.target(), "org.apache.ratis"))
          .forEach(dependency -> packages.add(dependency.origin().getPackageName()));
    }
    assertThat(packages).hasSizeLessThanOrEqualTo(1);
  }

  @Test
  void reflectsInOneClassOfTheCluster() {
    Set<String> reflecting = new TreeSet<>();
    for (MavenModule module : Classes.modules(REACTOR, Set.of("cluster"))) {
      dependencies(module)
          .filter(
              dependency -> REFLECTION.stream().anyMatch(name -> isIn(dependency.target(), name)))
          .forEach(dependency -> reflecting.add(dependency.origin().getName()));
      for (JavaClass each : Classes.main(module)) {
        if (each.getMethodCallsFromSelf().stream().anyMatch(PackagesTest::looksUpByName)) {
          reflecting.add(each.getName());
        }
      }
    }
    assertThat(reflecting)
        .as("classes that use reflection; give RatisInternals a typed method and a test instead")
        .containsExactly(RATIS_INTERNALS);
  }

  /** Or any class could reach a private member of its choice through it. */
  @Test
  void passesNoNameToRatisInternals() {
    MavenModule cluster = Classes.modules(REACTOR, Set.of("cluster")).get(0);
    assertThat(Classes.main(cluster).get(RATIS_INTERNALS).getMethods())
        .filteredOn(method -> !method.getModifiers().contains(JavaModifier.PRIVATE))
        .isNotEmpty()
        .flatMap(JavaMethod::getRawParameterTypes)
        .extracting(JavaClass::getName)
        .doesNotContain("java.lang.String", "java.lang.Class", "java.lang.Object");
  }

  private static boolean looksUpByName(JavaMethodCall call) {
    return call.getTargetOwner().isEquivalentTo(Class.class)
        && call.getName().matches("forName|get(Declared)?(Field|Method|Constructor)s?");
  }

  @Test
  void hasNoPackageInTwoModules() {
    Map<String, Set<String>> owners = new TreeMap<>();
    for (MavenModule module : REACTOR.distinctModules()) {
      for (JavaClass each : Classes.main(module)) {
        owners.computeIfAbsent(each.getPackageName(), p -> new TreeSet<>()).add(module.name());
      }
    }
    owners.values().removeIf(modules -> modules.size() == 1);

    assertThat(owners).as("packages of several modules").isEmpty();
  }

  @Test
  void hasNoCycleOfPackagesInAModule() {
    for (MavenModule module : REACTOR.modules()) {
      JavaClasses classes = Classes.main(module);
      if (classes.isEmpty() || CYCLES.containsKey(module.name())) {
        continue;
      }
      SlicesRuleDefinition.slices()
          .assignedFrom(new ByPackage())
          .should()
          .beFreeOfCycles()
          .as("packages of " + module.name() + " should be free of cycles")
          .check(classes);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"io.vicinal.core.hnsw", "io.vicinal.core.ivf", "io.vicinal.core.flat"})
  void namesAVectorIndexOnlyInTheRegistryOfCore(String index) {
    assertThat(
            Classes.modules(REACTOR, Set.of("core")).stream().flatMap(PackagesTest::dependencies))
        .filteredOn(each -> isIn(each.target(), index) && !isIn(each.origin(), index))
        .extracting(each -> each.origin().getName())
        .containsOnly("io.vicinal.core.segment.IndexFormats");
  }

  /** With the rule against cycles, the features of the cluster are layers below its facade. */
  @Test
  void keepsTheRootOfTheClusterToItsFacade() {
    assertThat(clusterClasses())
        .filteredOn(each -> each.getPackageName().equals(CLUSTER) && each.isTopLevelClass())
        .extracting(JavaClass::getSimpleName)
        .filteredOn(name -> !name.equals("package-info"))
        .as("a class of a feature belongs in the package of that feature")
        .containsExactlyInAnyOrder(
            "ShardedDatabase", "ShardedCollection", "ClusterAdmin", "DatabaseStatus");
    assertThat(
            Classes.modules(REACTOR, Set.of("cluster")).stream()
                .flatMap(PackagesTest::dependencies))
        .filteredOn(each -> each.target().getPackageName().equals(CLUSTER))
        .allMatch(each -> each.origin().getPackageName().equals(CLUSTER), "is within the facade");
  }

  @Test
  void choosesBetweenStandaloneAndClusteredInOnePlace() {
    assertThat(
            clusterClasses().stream().flatMap(each -> each.getCodeUnitAccessesFromSelf().stream()))
        .filteredOn(call -> call.getName().equals("isAlone"))
        .extracting(call -> call.getOriginOwner().getName())
        .containsExactly(CLUSTER + ".assembly.Deployment");
  }

  private static List<JavaClass> clusterClasses() {
    return Classes.modules(REACTOR, Set.of("cluster")).stream()
        .flatMap(module -> Classes.main(module).stream())
        .toList();
  }

  private record Dependency(JavaClass origin, JavaClass target) {}

  private static List<String> naming(MavenModule module, List<String> foreign) {
    return dependencies(module)
        .filter(each -> foreign.stream().anyMatch(name -> isIn(each.target(), name)))
        .map(each -> each.origin().getName() + " names " + each.target().getName())
        .distinct()
        .collect(Collectors.toList());
  }

  private static Stream<Dependency> dependencies(MavenModule module) {
    return Classes.main(module).stream()
        .flatMap(origin ->
            origin.getDirectDependenciesFromSelf().stream()
                .map(each -> new Dependency(origin, each.getTargetClass().getBaseComponentType())));
  }

  /** Whether a class is the named one, inside it, or in the named package or below it. */
  private static boolean isIn(JavaClass target, String name) {
    return target.getName().equals(name)
        || target.getName().startsWith(name + ".")
        || target.getName().startsWith(name + "$");
  }

  private static final class ByPackage implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
      return SliceIdentifier.of(javaClass.getPackageName());
    }

    @Override
    public String getDescription() {
      return "each package";
    }
  }
}
