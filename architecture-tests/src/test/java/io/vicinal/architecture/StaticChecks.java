package io.vicinal.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * The program of {@code bin/lint-java}: javac's warnings, Error Prone and NullAway on the sources
 * and tests of compiled modules.
 *
 * <p>Error Prone is on this program's class path, so the JVM loads and optimizes it once. As a
 * plugin of Maven's compiler it would start cold for each module, and again for its tests.
 *
 * <p>The modules are checked one at a time. NullAway's dataflow library keeps a static hash map
 * without a lock, in which two compilers of one JVM can loop forever.
 */
public final class StaticChecks {
  private static final List<String> OPTIONS =
      List.of(
          "-Xlint:all,-classfile,-options,-path",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "-Xplugin:ErrorProne -Xep:MissingSummary:OFF -Xep:NullAway:ERROR"
              + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=false"
              // Picocli sets these fields before a command runs. An @Option may stay unset.
              + " -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec"
              + ",picocli.CommandLine.Parameters,picocli.CommandLine.ParentCommand",
          "-proc:none",
          "--processor-path",
          System.getProperty("java.class.path"));

  /** The one warning that no source can avoid. */
  private static final String INCUBATOR = "compiler.warn.incubating.modules";

  private static final Reactor REACTOR = Reactor.read();

  private StaticChecks() {}

  /** Checks the modules that are named, or all; prints what it finds, and then exits with 1. */
  public static void main(String[] arguments) throws IOException {
    List<String> findings = new ArrayList<>();
    for (MavenModule module : modules(List.of(arguments))) {
      for (List<Path> folders : List.of(module.mainSources(), module.testSources())) {
        List<Path> sources = ownSources(module, folders);
        if (!sources.isEmpty()) {
          findings.addAll(check(module, sources));
        }
      }
    }
    findings.forEach(System.out::println);
    System.out.println("lint-java: findings: " + findings.size());
    System.exit(findings.isEmpty() ? 0 : 1);
  }

  private static List<MavenModule> modules(List<String> names) {
    List<MavenModule> all = REACTOR.modules();
    List<String> known = all.stream().map(MavenModule::name).toList();
    if (!known.containsAll(names)) {
      throw new IllegalArgumentException("expected modules among " + known + ", found " + names);
    }
    return all.stream().filter(each -> names.isEmpty() || names.contains(each.name())).toList();
  }

  private static List<Path> ownSources(MavenModule module, List<Path> folders) throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path folder : folders) {
      if (REACTOR.owns(module, folder)) {
        try (Stream<Path> tree = Files.walk(folder)) {
          tree.filter(each -> each.toString().endsWith(".java")).sorted().forEach(sources::add);
        }
      }
    }
    return sources;
  }

  private static List<String> check(MavenModule module, List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> findings = new DiagnosticCollector<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(findings, null, UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      ((JavacTask) compiler.getTask(null, files, findings, options(module), null, units)).analyze();
      return findings.getDiagnostics().stream()
          .filter(each -> each.getKind() != Diagnostic.Kind.NOTE)
          .filter(each -> !INCUBATOR.equals(each.getCode()))
          .map(Object::toString)
          .toList();
    }
  }

  private static List<String> options(MavenModule module) throws IOException {
    String libraries = Files.readString(module.directory().resolve("target/checks-classpath.txt"));
    List<String> options = new ArrayList<>(OPTIONS);
    String classes = module.mainClasses() + File.pathSeparator + module.testClasses();
    options.addAll(List.of("--class-path", classes + File.pathSeparator + libraries));
    // The option --release hides incubator modules.
    options.addAll(
        module.name().equals("simd")
            ? List.of("--source", "17", "--add-modules", "jdk.incubator.vector")
            : List.of("--release", "17"));
    return options;
  }
}
