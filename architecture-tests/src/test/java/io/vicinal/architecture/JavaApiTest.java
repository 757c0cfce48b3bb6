package io.vicinal.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Programs that were written against the Java API of a release compile and link with this build.
 */
class JavaApiTest {
  private static final Reactor REACTOR = Reactor.read();

  /** Packages without their subpackages, and single types of internal packages. */
  private static final Set<String> API =
      Set.of(
          "io.vicinal.api",
          "io.vicinal.api.filter",
          "io.vicinal.client",
          "io.vicinal.core",
          "io.vicinal.core.backup.Backup",
          "io.vicinal.core.backup.BackupStore",
          "io.vicinal.core.encryption.Encryption",
          "io.vicinal.core.encryption.KeyEncryptionKey",
          "io.vicinal.core.encryption.KeyProvider",
          "io.vicinal.core.encryption.KeyReference",
          "io.vicinal.embedding",
          "io.vicinal.flink",
          "io.vicinal.flink.kafka",
          "io.vicinal.flink.search.VicinalAsyncSearch",
          "io.vicinal.flink.search.VicinalSearch",
          "io.vicinal.flink.source",
          "io.vicinal.formats",
          "io.vicinal.kafka.connect",
          "io.vicinal.langchain4j",
          "io.vicinal.spark",
          "io.vicinal.spark.applications",
          "io.vicinal.springai");

  private final Path temporary;

  JavaApiTest(@TempDir Path temporary) {
    this.temporary = temporary;
  }

  @Test
  void keepsTheApiOfEveryRelease() throws IOException {
    List<Path> classes =
        REACTOR.distinctModules().stream()
            .map(MavenModule::mainClasses)
            .filter(Files::exists)
            .toList();
    Path present = Offered.byThisBuild("api.jar");
    ApiJar.write(classes, JavaApiTest::isApi, present);

    for (Path released : Offered.byReleases(REACTOR, "api.jar")) {
      assertThat(ApiBreaks.between(released, present)).as("breaks of %s", released).isEmpty();
    }
  }

  @Test
  void describesTheApi() throws IOException {
    assertThat(REACTOR.root().resolve("docs/reference/compatibility.md"))
        .content()
        .contains(API.stream().map(name -> "`" + name + "`").toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          class A { public void m() {} }  | class A {}                 | A.m: METHOD_REMOVED
          class A { public void m() {} }  | class A { void m() {} }    | A.m: METHOD_REMOVED
          class A { public class B {} }   | class A {}                 | A$B: CLASS_REMOVED
          enum A { X, Y }                 | enum A { X }               | A.Y: FIELD_REMOVED
          record A(int a) {}              | record A(int a, int b) {}  | CONSTRUCTOR_REMOVED
          interface A {}                  | interface A { void m(); }  | ADDED_TO_INTERFACE
          interface A { int m(); }        | interface A { long m(); }  | RETURN_TYPE_CHANGED
          interface A extends Runnable {} | interface A {}             | INTERFACE_REMOVED
          """)
  void findsBreaks(String before, String after, String found) throws IOException {
    assertThat(breaks(before, after)).anyMatch(line -> line.contains(found));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          record A(int a) {} | record A(int a, int b) { public A(int a) { this(a, 0); } }
          interface A {}     | interface A { default void m() {} static void n() {} }
          interface A { void m(); } | interface A { default void m() {} }
          enum A { X }       | enum A { W, X }
          class A { int f; } | class A { public interface B { void m(); } }
          """)
  void allowsAdditions(String before, String after) throws IOException {
    assertThat(breaks(before, after)).isEmpty();
  }

  @Test
  void allowsSealedTypesToGrow() throws IOException {
    String before = "sealed interface A { record B(int b) implements A {} }";
    String after =
        """
        sealed interface A {
          int b();
          record B(int b) implements A {}
          record C(int b) implements A {}
        }\
        """;

    assertThat(breaks(before, after)).isEmpty();
  }

  private static boolean isApi(String type) {
    String topLevel = type.replaceFirst("\\$.*", "");
    return API.contains(topLevel) || API.contains(topLevel.replaceFirst("\\.[^.]*$", ""));
  }

  private List<String> breaks(String before, String after) throws IOException {
    return ApiBreaks.between(compile("before", before), compile("after", after));
  }

  private Path compile(String name, String type) throws IOException {
    Path folder = Files.createDirectory(temporary.resolve(name));
    Path source = Files.writeString(folder.resolve("A.java"), "public " + type);
    assertThat(
            ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + source))
        .isZero();
    Path jar = temporary.resolve(name + ".jar");
    ApiJar.write(List.of(folder), any -> true, jar);
    return jar;
  }
}
