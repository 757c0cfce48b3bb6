package io.vicinal.flink.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.columns.RowReader;
import io.vicinal.flink.columns.TableColumns;
import io.vicinal.flink.columns.TableColumns.Column;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.table.VicinalTableFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches without a job: bad rows, bad maps, and a node that goes away. */
final class NeighborLookupTest {
  private static final Float[] ORIGIN = {0f, 0f};

  private static TestNode node;

  private final List<LookupExecutor<SearchArguments, ?>> opened = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = TestNode.start(directory);
    Points.create(node, "points");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void close() throws InterruptedException {
    for (LookupExecutor<SearchArguments, ?> each : opened) {
      each.close();
    }
  }

  private LookupExecutor<SearchArguments, ?> open(Map<String, String> map)
      throws InterruptedException {
    return open("points", map);
  }

  private LookupExecutor<SearchArguments, ?> open(String collection, Map<String, String> map)
      throws InterruptedException {
    TableColumns columns =
        new TableColumns(
            List.of(new Column("id", VarCharType.STRING_TYPE)), List.of("id"), Map.of());
    JoinedTable table =
        new JoinedTable(Target.of(node.uri(), null, collection, null), RowReader.of(columns), null);
    LookupExecutor<SearchArguments, ?> executor =
        NeighborLookup.of(table, "v", SearchConfig.of(map, List.of()));
    opened.add(executor);
    executor.open(new FunctionContext(null, null, null));
    return executor;
  }

  /** The id of the nearest record, if there is one. */
  private static CompletableFuture<List<String>> nearest(
      LookupExecutor<SearchArguments, ?> executor,
      @Nullable Float[] vector,
      @Nullable String filter,
      @Nullable Object... values) {
    return executor
        .askForLater(
            new SearchArguments(1, new GenericArrayData(vector), filter, Arrays.asList(values)))
        .thenApply(rows -> rows.stream().map(row -> row.getString(0).toString()).toList());
  }

  private static Map<String, CompletableFuture<List<String>>> invalidRowsByTheirErrors(
      LookupExecutor<SearchArguments, ?> search) {
    return Map.of(
        "dimension 3; expected 2", nearest(search, new Float[] {1f, 2f, 3f}, null),
        "component 1 is null", nearest(search, new @Nullable Float[] {1f, null}, null),
        "component 0 is NaN", nearest(search, new Float[] {Float.NaN, 0f}, null),
        "position 4", nearest(search, ORIGIN, "x >"),
        "colour", nearest(search, ORIGIN, "colour = 1"),
        "'far'", nearest(search, ORIGIN, "x > ?", "far"));
  }

  @Test
  void followsItsAliasOnlyToACollectionOfTheSameModel() throws Exception {
    Map.of("old", "mini@1", "same", "renamed@1", "other", "e5@2")
        .forEach((name, model) -> Points.createWithModel(node, name, model));
    node.setAlias("current", "old");
    LookupExecutor<SearchArguments, ?> search = open("current", Map.of());
    assertThat(nearest(search, ORIGIN, null).get()).containsExactly("old");

    node.setAlias("current", "same");
    assertThat(nearest(search, ORIGIN, null).get()).containsExactly("same");

    node.setAlias("current", "other");
    assertThatThrownBy(() -> nearest(search, ORIGIN, null).get())
        .hasMessageContaining("'v' has model 'e5@2'")
        .hasMessageContaining("'mini@1'");
    assertThat(nearest(open("current", Map.of()), ORIGIN, null).get()).containsExactly("other");
  }

  @Test
  void anInvalidRowFailsAloneAndSaysWhatIsWrong() throws Exception {
    LookupExecutor<SearchArguments, ?> search = open(Map.of());
    CompletableFuture<List<String>> valid = nearest(search, ORIGIN, "x > ?", 1);

    invalidRowsByTheirErrors(search)
        .forEach((error, answer) -> assertThatThrownBy(answer::get).hasMessageContaining(error));
    assertThat(valid.get()).containsExactly("two");
  }

  @Test
  void anInvalidRowThatIsSkippedHasNoNeighbours() throws Exception {
    assertThat(invalidRowsByTheirErrors(open(Map.of("invalid-queries", "skip"))).values())
        .allSatisfy(answer -> assertThat(answer).isCompletedWithValue(List.of()));
  }

  @Test
  void rowsWaitForANodeThatIsAwayUpToTheRetryTimeout() throws Exception {
    LookupExecutor<SearchArguments, ?> patient = open(Map.of());
    LookupExecutor<SearchArguments, ?> impatient = open(Map.of("retry-timeout", "100 ms"));
    List<CompletableFuture<List<String>>> answers = new ArrayList<>();

    node.restart(() -> {
      answers.add(nearest(patient, ORIGIN, null));
      answers.add(nearest(patient, ORIGIN, "x > ?", 2.5));
      answers.add(nearest(patient, ORIGIN, "x > 9"));
      answers.add(nearest(patient, ORIGIN, "owner = ?", "O'Hara"));
      answers.add(nearest(patient, ORIGIN, null));
      assertThatThrownBy(nearest(impatient, ORIGIN, null)::get)
          .hasMessageContaining("the retry timeout is PT0.1S");
    });

    assertThat(answers)
        .extracting(answer -> String.join(",", answer.join()))
        .containsExactly("one", "three", "", "two", "one");
  }

  @Test
  void aFilterOrASnapshotThatTheCollectionLacksFailsBeforeTheFirstRow() {
    assertThatThrownBy(() -> open(Map.of("filter", "colour = 1", "invalid-queries", "skip")))
        .hasMessageContaining("colour");
    assertThatThrownBy(() -> open(Map.of("snapshot", "late")))
        .hasMessageContaining("no snapshot 'late'");
  }

  @ParameterizedTest
  @CsvSource({
    "recall, 0.9, 'unknown keys [recall]'",
    "recall-target, 2, 'expected 0.5..0.999'",
    "ef, wide, key 'ef'",
    "filter, x >, 'position 4'",
    "invalid-queries, drop, key 'invalid-queries'",
    "request-timeout, 0 s, 'PT0S'",
  })
  void refusesAMapThatIsWrong(String key, String value, String error) {
    assertThatThrownBy(() -> SearchConfig.of(Map.of(key, value), List.of()))
        .isInstanceOf(ValidationException.class)
        .hasMessageContaining(error);
  }

  @Test
  void asksForTheEffortThatTheMapNames() {
    assertThat(request(Map.of("ef", "77")).effort()).contains(new SearchEffort.Width(77));
    assertThat(request(Map.of("recall-target", "0.9")).effort())
        .contains(new SearchEffort.RecallTarget(0.9));
    assertThat(request(Map.of("mode", "exact")).mode()).isEqualTo(SearchMode.EXACT);
    assertThatThrownBy(() -> request(Map.of("ef", "77", "recall-target", "0.9")))
        .hasMessageContaining("expected one of the two");
  }

  private static SearchRequest request(Map<String, String> map) {
    return SearchConfig.of(map, List.of()).request("v", Optional.empty());
  }

  @Test
  void thePageNamesEveryKey() throws Exception {
    String page = Files.readString(Path.of("../docs/flink/search.md"));
    SearchConfig.OPTIONS.forEach(option -> assertThat(page).contains("| `" + option.key() + "`"));
    new VicinalTableFactory()
        .optionalOptions().stream()
            .filter(option -> option.key().startsWith("lookup."))
            .forEach(option -> assertThat(page).contains("| `" + option.key() + "`"));
    TextKeys.ALL.forEach(key -> assertThat(page).contains("| `" + key + "`"));
    RerankKeys.ALL.forEach(key -> assertThat(page).contains("| `" + key + "`"));
    SearchSignature.KEYS.forEach(key -> assertThat(page).contains("'" + key + "', '"));
  }
}
