package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.vicinal.server.TestNode;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class CommandLineTest {
  private final Path folder;

  CommandLineTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @ParameterizedTest
  @MethodSource("commands")
  void explainsEachCommandWithAnExample(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    words.remove(0);
    words.add("--help");

    Outcome help = run(words.toArray(String[]::new));

    assertThat(help.code()).isEqualTo(ExitCodes.OK);
    assertThat(help.out()).startsWith("Usage: " + command).contains("Example");
    assertThat(help.out().lines().filter(line -> line.startsWith("  vicinal "))).isNotEmpty();
    assertThat(help.out().lines()).allSatisfy(line -> assertThat(line.length()).isLessThan(101));
  }

  static Stream<String> commands() {
    return names(Vicinal.commandLine());
  }

  private static Stream<String> names(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec().qualifiedName()),
        command.getSubcommands().values().stream().flatMap(CommandLineTest::names));
  }

  @Test
  void saysWhichReleaseItIs() {
    assertThat(run("--version").out()).matches("vicinal \\d+\\.\\d+\\.\\d+.*\\R");
  }

  @Test
  void refusesUnknownCommandsAndFlagsWithTheNearest() {
    assertUsage(run("serve"), "unknown command 'serve'; did you mean 'server'?", "vicinal");
    assertUsage(
        run("server", "--prot", "1"),
        "unknown option '--prot'; did you mean '--port'?",
        "vicinal server");
    assertUsage(
        run("collections", "drop", "c", "--nod=http://127.0.0.1"),
        "unknown option '--nod'; did you mean '--node'?",
        "vicinal collections drop");
    assertUsage(
        run("config", "check", "x"),
        "unknown argument 'x'; expected no more",
        "vicinal config check");
    assertUsage(run(), "vicinal: no command; expected one of help, server, config,", "vicinal");
    assertUsage(
        run("collections"), "vicinal: no command; expected one of list,", "vicinal collections");
  }

  /** The help of the root was shown, as if nothing were wrong. */
  @Test
  void refusesUnknownCommandsAlsoWhereHelpIsAskedFor() {
    assertUsage(run("nosuch", "--help"), "'nosuch'", "vicinal");
    assertUsage(run("--help", "nosuch"), "'nosuch'", "vicinal");
    assertUsage(run("collections", "nosuch", "--help"), "'nosuch'", "vicinal collections");
    assertUsage(
        run("help", "collections", "nosuch"),
        "unknown command 'nosuch'; expected one of list, ",
        "vicinal collections");
    assertUsage(
        run("help", "server", "now"), "unknown argument 'now'; expected no more", "vicinal server");
  }

  @Test
  void helpsWithCommandsBelowCommands() {
    assertThat(run("help", "keys", "list")).isEqualTo(run("keys", "list", "--help"));
    assertThat(run("help", "collections")).isEqualTo(run("collections", "--help"));
    assertThat(run("help")).isEqualTo(run("--help"));
  }

  @Test
  void checksAConfiguration() throws IOException {
    Path good = Files.writeString(folder.resolve("good.yaml"), "rest:\n  port: 9000\n");
    Path bad = Files.writeString(folder.resolve("bad.yaml"), "rest:\n  prot: 9000\n");

    assertThat(run("config", "check", "--config", good.toString()).out())
        .isEqualTo("the configuration is good" + System.lineSeparator());
    assertThat(run("config", "check", "--config", bad.toString()))
        .isEqualTo(
            new Outcome(
                ExitCodes.CONFIGURATION,
                "",
                "vicinal: line 2 of "
                    + bad
                    + ": rest.prot is no option; did you mean 'rest.port'?"
                    + System.lineSeparator()));
    assertThat(run("config", "check", "--set", "log.level=loud").err())
        .contains("flag --set: log.level is 'loud'; expected error or warn");
    assertThat(run("config", "check", "--set", "loud").err()).contains("expected KEY=VALUE");
    assertThat(run("config", "check", "--port", "x").err()).contains("flag --port: rest.port is");
    assertThat(run("config", "check", "--config", folder.resolve("no.yaml").toString()).err())
        .contains("no such file");
  }

  @Test
  void printsWhatWasSetAndWhatIsInEffect() throws IOException {
    Path file = Files.writeString(folder.resolve("node.yaml"), "log:\n  format: ecs\n");

    Outcome set = run("config", "print", "--config", file.toString(), "--port", "0");
    Outcome all = run("config", "print", "--effective", "--config", file.toString());

    assertThat(set.out().lines())
        .containsExactly("rest.port: 0  # flag --port", "log.format: ecs  # line 2 of " + file);
    assertThat(all.out().lines())
        .contains("flight.port: 8741  # default", "log.format: ecs  # line 2 of " + file);
  }

  @Test
  void endsWithACodeAndOneLineWhenANodeCannotStart() throws IOException {
    Files.writeString(folder.resolve("file"), "not a directory");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Outcome port =
          run(
              "server",
              "--data",
              folder.resolve("data").toString(),
              "--port",
              Integer.toString(taken.getLocalPort()),
              "--set",
              "log.level=error");

      assertThat(port.code()).isEqualTo(ExitCodes.ADDRESS_IN_USE);
      assertThat(port.err().lines()).hasSize(1);
      assertThat(port.err())
          .contains("127.0.0.1:" + taken.getLocalPort() + ": ", "with --port (rest.port)");
    }
    Outcome file =
        run("server", "--data", folder.resolve("file").toString(), "--port", "0", "--verbose");
    assertThat(file.code()).isNotEqualTo(ExitCodes.OK);
    assertThat(file.err())
        .contains(folder.resolve("file") + ": a file; expected a directory", "\tat io.vicinal");
  }

  @Test
  void createsAndDescribesATableAsDeclared() {
    try (TestNode node = TestNode.start(folder.resolve("data"))) {
      String at = "--node=" + node.node().restUri();
      String flags =
          "--vector=v:3:dot:float16 --nullable=v --attribute=n:int16 --attribute=doc:uuid"
              + " --attribute=\"a:b\":decimal(9,2) --not-null=a:b --key=doc --key=n"
              + " --order=a:b,doc,v,n --precision=v:float16";

      assertThat(run(("collections create chunks " + flags + " " + at).split(" ", -1)).err())
          .isEmpty();

      assertThat(run("collections", "describe", "chunks", "--table", at).out().lines())
          .containsExactly(
              "  a:b  decimal(9,2), not null",
              "  doc  uuid, primary key 1",
              "  v    vector of 3 float16, dot, stored as float16, nullable",
              "  n    int16, primary key 2");
      assertThat(
              run(
                      "collections",
                      "alter",
                      "chunks",
                      "--add-vector=w:2:dot",
                      "--precision=w:float16",
                      at)
                  .out())
          .contains("vector of 2 float32, dot, stored as float16");
      assertThat(run("collections", "alter", "chunks", "--precision=v:float32", at).err())
          .contains("a field keeps its precision");
      assertThat(
              run("collections", "create", "other", "--vector=v:2:dot", "--precision=w:float16", at)
                  .err())
          .contains("--precision w:float16", "[v]");
    }
  }

  @Test
  void makesListsRestoresAndDeletesSnapshots() {
    try (TestNode node = TestNode.start(folder.resolve("data"))) {
      String at = "--node=" + node.node().restUri();
      run("collections", "create", "books", at, "--vector=v:3:dot");
      assertThat(run("snapshot", "create", "books@monday", at).err()).isEmpty();
      assertThat(run("snapshot", "list", "books", at).out()).contains("monday");
      assertThat(run("collections", "describe", "books@monday", at).out()).contains("books");
      assertThat(run("snapshot", "restore", "books@monday", "--as=copy", at).code()).isZero();
      assertThat(run("collections", "list", at).out()).contains("books", "copy");
      assertThat(run("snapshot", "restore", "books@monday", "--as=copy", at).err())
          .contains("'copy' exists");
      assertThat(run("snapshot", "verify", "books@monday", at).out()).contains("is sound");
      assertThat(run("snapshot", "delete", "books@monday", at).code()).isZero();
      assertThat(run("snapshot", "list", "books", at).out()).doesNotContain("monday");
      for (String name : List.of("keep", "n-1", "n-2", "n-3")) {
        assertThat(run("snapshot", "create", "books@" + name, at).code()).isZero();
      }
      assertThat(run("snapshot", "prune", "books", "--keep-last=0", at).code()).isEqualTo(2);
      Outcome pruned = run("snapshot", "prune", "books", "--keep-last=1", "--prefix=n-", at);
      assertThat(pruned.out()).contains("deleted books@n-1", "deleted books@n-2");
      assertThat(run("snapshot", "list", "books", at).out()).contains("keep ", "n-3 ");
    }
  }

  @Test
  void makesVerifiesRestoresAndDeletesBackups() throws IOException {
    Path copies = folder.resolve("copies");
    try (TestNode node = TestNode.start(folder.resolve("data"), "backups.directory=" + copies)) {
      String at = "--node=" + node.node().restUri();
      run("collections", "create", "books", at, "--vector=v:3:dot");
      run("snapshot", "create", "books@monday", at);
      // As if its disk came later than the node.
      assertThat(run("backup", "create", "books@monday", at).err())
          .contains("backups.directory: there is no directory " + copies);
      Files.createDirectory(copies);
      assertThat(run("backup", "create", "books@monday", at).err()).isEmpty();
      assertThat(run("backup", "create", "books@monday", at).err()).contains("exists already");
      run("collections", "drop", "books", "--yes", at);
      assertThat(run("backup", "list", at).out()).contains("books@monday  ", "0 records");
      assertThat(run("backup", "verify", "books@monday", at).out()).contains("is sound");
      assertThat(run("backup", "restore", "books@monday", "--as=books", at).out())
          .contains("restored books with 0 records");
      run("snapshot", "create", "books@tuesday", at);
      run("backup", "create", "books@tuesday", at);
      assertThat(run("backup", "prune", "books", "--keep-last=1", at).out())
          .contains("deleted books@monday");
      assertThat(run("check", copies.toString()).err()).contains("in use by process");
      // Another disk in the place of the one that was there.
      Files.move(copies, folder.resolve("former"));
      Files.createDirectory(copies);
      assertThat(run("backup", "list", at).out()).isEmpty();
      assertThat(run("backup", "create", "books@tuesday", at).err()).isEmpty();
    }
    for (String disk : List.of("copies", "former")) {
      assertThat(run("check", folder.resolve(disk).toString()).out())
          .contains("'books@tuesday'", "sound: 1 backup");
    }
  }

  @Test
  void saysHowANodeGetsBackups() {
    try (TestNode node = TestNode.start(folder.resolve("data"))) {
      assertThat(run("backup", "list", "--node=" + node.node().restUri()).err())
          .contains("set backups.directory");
    }
  }

  @Test
  void checksADirectory() throws IOException {
    Path data = folder.resolve("data");
    try (TestNode node = TestNode.start(data)) {
      run("collections", "create", "books", "--node=" + node.node().restUri(), "--vector=v:3:dot");
      Outcome used = run("check", data.toString());
      assertThat(used.code()).isEqualTo(3);
      assertThat(used.err()).contains("in use by process");
    }
    Outcome sound = run("check", data.toString());
    assertThat(sound.code()).as(sound.out() + sound.err()).isZero();
    assertThat(sound.out()).contains("collection 'books': 0 rows, 0 live, sound", "sound: 1 coll");
    assertThat(run("check", "--json", data.toString()).out()).contains("\"sound\" : true");
    TestNode.damageFirstCollection(data);
    Outcome damaged = run("check", data.toString());
    assertThat(damaged.code()).isEqualTo(1);
    assertThat(damaged.out())
        .contains("shard-0/manifest-1.json: at offset 0: expected", "damaged: 1 problem");
    assertThat(run("check", "--json", data.toString()).out())
        .contains("\"severity\" : \"problem\"", "\"sound\" : false");
    assertThat(run("check", folder.resolve("none").toString()).code()).isEqualTo(3);
    assertThat(run("check").code()).isEqualTo(2);
    assertThat(folder.resolve("none")).doesNotExist();
  }

  @Test
  void checksAnEncryptedDirectoryWithItsKey() throws IOException {
    Path data = folder.resolve("data");
    Path key = Files.writeString(folder.resolve("key"), "0f".repeat(32));
    try (TestNode node = TestNode.start(data, "encryption.key=file:" + key)) {
      run("collections", "create", "books", "--node=" + node.node().restUri(), "--vector=v:3:dot");
    }
    Outcome sound = run("check", "--key", "file:" + key, data.toString());
    assertThat(sound.code()).as(sound.out() + sound.err()).isZero();
    Outcome without = run("check", data.toString());
    assertThat(without.code()).isEqualTo(3);
    assertThat(without.err()).contains(data + " is encrypted under key '", "found none");
    Files.writeString(key, "00".repeat(32));
    assertThat(run("check", "--key", "file:" + key, data.toString()).err())
        .contains("expected to be given that key, found ['");
    Files.writeString(data.resolve("keys.json"), "{}");
    Files.writeString(key, "0f".repeat(32));
    Outcome damaged = run("check", "--key", "file:" + key, data.toString());
    assertThat(damaged.code()).isEqualTo(1);
    assertThat(damaged.out()).contains("keys.json: at offset 0", "the next opening writes it anew");
  }

  /** Whoever puts the key where its place is named does not find it in the log. */
  @Test
  void doesNotRepeatAKey() {
    String key = "0f".repeat(32);
    Outcome refused = run("config", "check", "--set", "encryption.key=" + key);
    assertThat(refused.code()).isEqualTo(3);
    assertThat(refused.err())
        .contains("flag --set: encryption.key is ", "expected where the key is, as in file:")
        .doesNotContain(key);
  }

  /** A file that the system opens and does not read, as on a failing disk. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void tellsACheckThatCouldNotReadEverythingFromOneThatFoundDamage() throws IOException {
    Path data = folder.resolve("data");
    try (TestNode node = TestNode.start(data)) {
      run("collections", "create", "books", "--node=" + node.node().restUri(), "--vector=v:3:dot");
    }
    try (Stream<Path> tree = Files.walk(data)) {
      for (Path file : tree.filter(each -> each.endsWith("raft-meta")).toList()) {
        Files.delete(file);
        Files.createSymbolicLink(file, Path.of("/proc/self/mem"));
      }
    }
    Outcome lines = run("check", data.toString());
    assertThat(lines.code()).as(lines.out()).isEqualTo(4);
    assertThat(lines.out())
        .contains("could not be checked: cannot read ", "not checked to the end");
    Outcome document = run("check", "--json", data.toString());
    assertThat(document.code()).isEqualTo(4);
    assertThat(document.out())
        .contains("\"severity\" : \"unchecked\"", "\"sound\" : false", "\"unchecked\" : 2");
    TestNode.damageFirstCollection(data);
    assertThat(run("check", data.toString()).code()).isEqualTo(1);
  }

  @Test
  void createsListsDescribesAndDropsCollectionsOfANode() {
    try (TestNode node = TestNode.start(folder.resolve("data"))) {
      String flag = "--node=" + node.node().restUri();

      assertThat(
              run(
                  "collections",
                  "create",
                  "books",
                  flag,
                  "--id=string",
                  "--vector=summary:3:dot",
                  "--attribute=title:string",
                  "--attribute=tags:list<int32>"))
          .isEqualTo(new Outcome(ExitCodes.OK, "created books" + System.lineSeparator(), ""));
      assertThat(run("collections", "list", flag).out())
          .isEqualTo("books" + System.lineSeparator());
      assertThat(run("collections", "describe", "books", flag).out())
          .contains("\"tags\" : \"list<int32>\"")
          .contains("\"id\" : \"string\"")
          .contains("\"records\" : 0");
      assertThat(run("collections", "describe", "book", flag).err())
          .startsWith("vicinal: no collection 'book'; the collections are [books]");
      assertThat(run("collections", "drop", "books", flag).err()).contains("confirm with --yes");
      assertThat(run("collections", "drop", "books", flag, "--yes").code()).isZero();
      assertThat(run("collections", "list", flag).out()).isEmpty();
    }
  }

  /** It asked for the number of records first, which failed. */
  @Test
  void dropsADamagedCollection() throws IOException {
    Path data = folder.resolve("data");
    try (TestNode node = TestNode.start(data)) {
      run("collections", "create", "books", "--node=" + node.node().restUri(), "--vector=v:3:dot");
    }
    TestNode.damageFirstCollection(data);
    try (TestNode node = TestNode.start(data)) {
      String flag = "--node=" + node.node().restUri();

      assertThat(run("collections", "drop", "books", flag).err())
          .contains("from every node", "Cannot read collection 'books'", "--yes");
      assertThat(run("collections", "drop", "books", flag, "--yes"))
          .isEqualTo(new Outcome(ExitCodes.OK, "dropped books" + System.lineSeparator(), ""));
      assertThat(run("collections", "drop", "books", flag).err())
          .startsWith("vicinal: no collection 'books'");
    }
  }

  @Test
  void refusesWrongDescriptionsOfCollectionsAndAddressesWithoutANode() throws IOException {
    assertNotCreated("flag --vector v:x:dot; expected FIELD:DIMENSION:METRIC", "--vector=v:x:dot");
    assertNotCreated("flag --vector v:1:l2: 'l2'; expected one of 'euclidean'", "--vector=v:1:l2");
    assertNotCreated("vector field 'v' has dimension 0; expected 1..", "--vector=v:0:dot");
    assertNotCreated(
        "flag --attribute a; expected FIELD:TYPE", "--vector=v:1:dot", "--attribute=a");
    assertNotCreated(
        "flag --attribute a:text: 'text'; expected", "--vector=v:1:dot", "--attribute=a:text");
    assertNotCreated(
        "flag --id uuid: 'uuid'; expected one of 'int64'", "--vector=v:1:dot", "--id=uuid");
    assertNotCreated(
        "flag --vector has field 'v' twice; expected each field once",
        "--vector=v:1:dot",
        "--vector=v:2:dot");
    assertNotCreated("flags --id and --key", "--vector=v:1:dot", "--id=string", "--key=a");
    assertNotCreated(
        "flag --not-null [v]; expected some of [id]", "--vector=v:1:dot", "--not-null=v");
    assertNotCreated(
        "flag --attribute has field 'a' twice",
        "--vector=v:1:dot",
        "--attribute=a:string",
        "--attribute=a:int32");
    assertUsage(
        run("collections", "list", "--node=grpc://x"),
        "node 'grpc://x'; expected an address such as http://127.0.0.1:8740",
        "vicinal collections list");
    assertUsage(
        run("collections", "describe", "../x"),
        "collection name '../x'; expected letters",
        "vicinal collections describe");
    assertThat(run("collections", "list", "--node=http://127.0.0.1:" + TestPorts.reserve()))
        .satisfies(o -> assertThat(o.code()).isEqualTo(ExitCodes.UNAVAILABLE))
        .satisfies(o -> assertThat(o.err()).contains("nothing answers at"));
  }

  private static void assertNotCreated(String error, String... flags) {
    List<String> words = new ArrayList<>(List.of("collections", "create", "b"));
    words.addAll(List.of(flags));
    assertUsage(run(words.toArray(String[]::new)), error, "vicinal collections create");
  }

  /** One line with what is wrong, and one with the command that has the help. */
  private static void assertUsage(Outcome outcome, String error, String command) {
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.USAGE);
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.err().lines())
        .hasSize(2)
        .first(STRING)
        .startsWith("vicinal: ")
        .contains(error);
    assertThat(outcome.err()).endsWith("See " + command + " --help" + System.lineSeparator());
  }

  private static Outcome run(String... arguments) {
    return Outcome.of(arguments);
  }
}
