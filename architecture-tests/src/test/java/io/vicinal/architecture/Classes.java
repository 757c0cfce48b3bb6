package io.vicinal.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What the modules compiled, read once. */
final class Classes {
  private static final Map<String, JavaClasses> MAIN = new HashMap<>();

  private Classes() {}

  /** The classes of a module that are not tests; none if it has not been compiled. */
  static synchronized JavaClasses main(MavenModule module) {
    return MAIN.computeIfAbsent(
        module.name(),
        name ->
            new ClassFileImporter()
                .importPaths(
                    module.classes().stream().filter(module.mainClasses()::equals).toList()));
  }

  /** The classes of a module with its tests. */
  static List<JavaClass> all(MavenModule module) {
    List<Path> tests =
        module.classes().stream().filter(each -> !each.equals(module.mainClasses())).toList();
    return Stream.concat(main(module).stream(), new ClassFileImporter().importPaths(tests).stream())
        .toList();
  }

  /** The modules of these families. */
  static List<MavenModule> modules(Reactor reactor, Collection<String> families) {
    return reactor.modules().stream().filter(m -> families.contains(m.family())).toList();
  }

  /** The modules of other families than these. */
  static Stream<MavenModule> others(Reactor reactor, Collection<String> families) {
    return reactor.modules().stream().filter(m -> !families.contains(m.family()));
  }
}
