package io.vicinal.cluster.raft.ratis;

import static io.vicinal.testkit.Refusal.assertRefused;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a database on a class path whose Ratis is not the tested one. */
class RatisVersionTest {
  private final Path data;

  RatisVersionTest(@TempDir Path data) {
    this.data = data;
  }

  @Test
  void theTestedVersionIsThatOfThePom() throws IOException {
    assertThat(Files.readString(Path.of("..", "pom.xml")))
        .contains("<ratis.version>" + RatisVersion.TESTED + "</ratis.version>");
  }

  @Test
  void refusesAnotherReleaseEvenBehindTheTestedOne(@TempDir Path other) throws IOException {
    URL description =
        Files.writeString(other.resolve("pom.properties"), "version=3.2.2").toUri().toURL();
    OtherRatis both = new OtherRatis(tested -> List.of(tested.get(0), description), code -> code);

    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> both.openDatabase(data),
        "version 3.2.2 in " + description,
        "expected " + RatisVersion.TESTED,
        RatisVersion.REMEDY);
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void refusesARatisThatStatesNoVersion() {
    OtherRatis nameless = new OtherRatis(tested -> List.of(), code -> code);

    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> nameless.openDatabase(data),
        "no jar",
        "ratis-server");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void refusesARatisWithTheTestedVersionThatLacksAField() {
    OtherRatis changed =
        new OtherRatis(tested -> tested, code -> code.replace("hbAsyncStub", "hbOtherStub"));

    assertThatThrownBy(() -> changed.openDatabase(data))
        .isInstanceOf(LinkageError.class)
        .hasMessageContainingAll("GrpcServerProtocolClient.hbAsyncStub", RatisVersion.REMEDY);
    assertThat(data).isEmptyDirectory();
  }

  /** Runs among the classes of an {@link OtherRatis}. */
  public static final class Opening implements Consumer<Path> {
    @Override
    public void accept(Path path) {
      ShardedDatabase.open(path, ShardedOptions.DEFAULT).close();
    }
  }

  /** Loads this module and Ratis once more, with changed descriptions and class files of Ratis. */
  private static final class OtherRatis extends ClassLoader {
    private final UnaryOperator<List<URL>> descriptions;
    private final UnaryOperator<String> classFiles;

    OtherRatis(UnaryOperator<List<URL>> descriptions, UnaryOperator<String> classFiles) {
      super(RatisVersionTest.class.getClassLoader());
      this.descriptions = descriptions;
      this.classFiles = classFiles;
    }

    @SuppressWarnings("unchecked") // The class is Opening.
    void openDatabase(Path path) throws ReflectiveOperationException {
      ((Consumer<Path>) loadClass(Opening.class.getName()).getConstructor().newInstance())
          .accept(path);
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
      List<URL> found = Collections.list(super.getResources(name));
      return Collections.enumeration(
          name.endsWith("pom.properties") ? descriptions.apply(found) : found);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith("org.apache.ratis.") && !name.startsWith("io.vicinal.cluster.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (file == null) {
          throw new ClassNotFoundException(name);
        }
        String code = new String(file.readAllBytes(), ISO_8859_1);
        byte[] bytes =
            (name.startsWith("org.apache.ratis.") ? classFiles.apply(code) : code)
                .getBytes(ISO_8859_1);
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
