package io.vicinal.server.cli;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VectorCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AliasCommandTest {
  private String at = "";

  @Test
  void anAliasIsSwitchedOutlastsARestartAndGivesNoAccess(@TempDir Path data) {
    try (TestNode node = TestNode.start(data);
        RemoteDatabase client = node.connect()) {
      at = " --node=" + node.node().restUri();
      run("collections create open --vector=v:1:dot");
      run("collections create secret --vector=v:1:dot");
      run("alias set books open");
      VectorCollection books = client.collection("books");
      run("alias set books secret");
      books.createSnapshot("monday", Optional.empty());

      assertThat(client.collection("books@monday").spec().name()).isEqualTo("secret");
      assertThat(outcome("alias set open secret").err()).contains("'open' exists");
      assertThat(outcome("alias set other books").err()).contains("'books' is itself an alias");
      assertThat(outcome("alias set other absent").err()).contains("no collection 'absent'");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT, () -> client.dropCollection("books"), "is an alias");
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> client.createCollection(books.spec().named("books")),
          "is an alias");
      client.restoreCollection("books@monday", "copy", Existing.KEPT);
      run("alias set gone copy");
      client.dropCollection("copy");
    }
    try (TestNode node = TestNode.start(data)) {
      at = " --node=" + node.node().restUri();
      assertThat(run("alias list")).isEqualTo("books -> secret");
      String admin = " --api-key=" + run("keys create ops --role=admin");
      String app = " --api-key=" + run("keys create app --role=admin --collection=*o*" + admin);

      assertThat(outcome("snapshot list books" + app).err())
          .contains("read for the collection of alias 'books'")
          .doesNotContain("secret");
      assertThat(run("alias list" + app)).isEmpty();
      assertThat(outcome("alias set books open" + app).err()).contains("admin for all");
      run("alias set latest open" + admin);
      run("snapshot list latest" + app);
      run("alias drop latest" + admin);
      assertThat(outcome("alias drop latest" + admin).err()).contains("no alias 'latest'");

      Outcome forAlias = outcome("keys create web --role=read --collection=books" + admin);
      assertThat(forAlias.out().strip()).matches("vicinal_\\S+");
      assertThat(forAlias.err()).contains("'web' cannot use alias 'books' of collection 'secret'");
      assertThat(outcome("keys create early --role=read --collection=live" + admin).err())
          .isEmpty();
      assertThat(outcome("alias set live open" + admin).err())
          .contains("'early' cannot use alias 'live'")
          .doesNotContain("'app'");
      assertThat(outcome("alias set live secret" + admin).err()).contains("'app' cannot use");
    }
  }

  @Test
  void columnsChangeThroughAnAliasAndARenameNeedsBothNames(@TempDir Path data) {
    try (TestNode node = TestNode.start(data)) {
      at = " --node=" + node.node().restUri();
      run(
          "collections create books --vector=v:1:dot --attribute=a.b:int32"
              + " --attribute=note:string --attribute=by:struct<name:string>");
      run("alias set live books");

      assertThat(outcome("collections alter live --drop=note").err()).contains("--yes");
      assertThat(outcome("collections alter live").err()).contains("no change");
      assertThat(outcome("collections alter live --rename=note").err()).contains("PATH:NAME");
      assertThat(
              run(
                  "collections alter live --yes --drop=note --rename=\"a.b\":year"
                      + " --rename=v:w --widen=year:int64 --widen=w:float64 --nullable=w"
                      + " --add=by.born:date --add-vector=cover:2:dot"))
          .containsPattern("year +int64")
          .contains("born", "float64", "cover")
          .doesNotContain("note");
      assertThat(outcome("collections rename live other").err()).contains("is an alias");
      assertThat(outcome("collections rename books live").err()).contains("'live' exists");

      String admin = " --api-key=" + run("keys create ops --role=admin");
      String owner = " --api-key=" + run("keys create owner --role=admin --collection=b*" + admin);
      String other = " --api-key=" + run("keys create other --role=admin --collection=n*" + admin);
      assertThat(outcome("collections rename books novels" + owner).err())
          .contains("admin for collection 'novels'");
      assertThat(outcome("collections rename books novels" + other).err())
          .contains("admin for collection 'books'");
      run("collections rename books novels" + admin);
      assertThat(run("alias list" + admin)).isEqualTo("live -> novels");
      assertThat(run("collections list" + owner)).isEmpty();
      assertThat(run("collections list" + other)).isEqualTo("novels");
    }
  }

  private String run(String command) {
    Outcome outcome = outcome(command);
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome.out().strip();
  }

  private Outcome outcome(String command) {
    return Outcome.of((command + at).split(" ", -1));
  }
}
