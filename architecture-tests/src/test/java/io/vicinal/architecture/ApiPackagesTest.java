package io.vicinal.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Holds the dependencies between the public and the internal packages of the module api. */
class ApiPackagesTest {
  private static final String INTERNAL = "io.vicinal.api.internal";
  private static final JavaClasses API =
      Classes.main(Classes.modules(Reactor.read(), Set.of("api")).get(0));

  /** The validation and the default methods of public types share these with other modules. */
  private static final Set<String> USED_BY_PUBLIC_TYPES =
      Set.of(
          "address.DroppedName",
          "request.RequestMeter",
          "rules.AnalyzerSupport",
          "rules.ChunkDigest",
          "rules.ChunkingProperties",
          "rules.ColumnProperties",
          "rules.FieldSuccession",
          "rules.MergeRules",
          "rules.PlaceholderProperty",
          "rules.PurgeRules",
          "rules.ReplaceRules",
          "rules.SharingRules",
          "rules.SourceProperties",
          "rules.TextProperties",
          "rules.TombstoneRules",
          "scan.Counting",
          "scan.CursorFormat",
          "scan.FilteredWrite",
          "scan.MergedPage",
          "scan.OrderedScan",
          "scan.SortedScan",
          "search.AlikeRequests",
          "search.DefaultFields",
          "search.QueryEmbedder",
          "search.ValuePath",
          "text.LikeMatcher",
          "text.Unicode");

  @Test
  void hasNoCycleOfInternalPackages() {
    SlicesRuleDefinition.slices()
        .matching("io.vicinal.api.(**)")
        .should()
        .beFreeOfCycles()
        .check(API.that(JavaClass.Predicates.resideInAPackage(INTERNAL + "..")));
  }

  @Test
  void usesOnlyTheListedInternalClassesInPublicPackages() {
    assertThat(
            API.stream()
                .filter(each -> !each.getName().startsWith(INTERNAL))
                .flatMap(each -> each.getDirectDependenciesFromSelf().stream())
                .map(each -> each.getTargetClass().getBaseComponentType().getName())
                .filter(name -> name.startsWith(INTERNAL))
                .map(name -> name.substring(INTERNAL.length() + 1))
                .distinct())
        .as("put what a public type needs into a package-private class beside that type")
        .isNotEmpty()
        .isSubsetOf(USED_BY_PUBLIC_TYPES);
  }
}
