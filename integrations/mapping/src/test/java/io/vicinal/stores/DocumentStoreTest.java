package io.vicinal.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter.Operator;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.stores.MetadataFilter.And;
import io.vicinal.stores.MetadataFilter.Compare;
import io.vicinal.stores.MetadataFilter.In;
import io.vicinal.stores.MetadataFilter.Missing;
import io.vicinal.stores.MetadataFilter.Not;
import io.vicinal.stores.MetadataFilter.Or;
import io.vicinal.testkit.ExactDatabase;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DocumentStoreTest {
  private static final DenseVector VECTOR = DenseVector.of(1, 0);
  private static final StoreLayout LAYOUT =
      new StoreLayout("docs", "text", Optional.empty(), Optional.empty());

  private final ExactDatabase database = new ExactDatabase();
  private final DocumentStore store = DocumentStore.creating(database, LAYOUT);

  @Test
  void isEmptyUntilTheFirstWriteCreatesTheLayoutOfThePythonStores() {
    assertThat(all()).isEmpty();
    store.delete(List.of("a"));
    store.deleteAll();
    assertThat(database.collectionNames()).isEmpty();

    add("a", Map.of("year", 2020));

    assertThat(database.collection("docs").schema().columns())
        .containsExactly(
            new Attribute("id", ScalarType.STRING).notNull(),
            VectorField.of("embedding", 2, Metric.COSINE),
            new Attribute("text", ScalarType.STRING),
            new Attribute("metadata", ScalarType.JSON));
    assertThat(stored("a")).isEqualTo(Map.of("text", "text of a", "metadata", "{\"year\":2020}"));
  }

  @Test
  void returnsMetadataAsJsonHoldsIt() {
    BigDecimal exact = new BigDecimal("0.12345678901234567890");
    add(
        "a",
        Map.of(
            "id",
            "own",
            "ratio",
            0.1f,
            "exact",
            exact,
            "large",
            Long.MAX_VALUE,
            "day",
            LocalDate.of(2026, 1, 31),
            "tags",
            Set.of("x"),
            "author",
            Map.of("alive", true)));

    assertThat(all().get(0).metadata())
        .isEqualTo(
            Map.of(
                "id",
                "own",
                "ratio",
                0.1,
                "exact",
                exact,
                "large",
                Long.MAX_VALUE,
                "day",
                "2026-01-31",
                "tags",
                List.of("x"),
                "author",
                Map.of("alive", true)));
  }

  @Test
  void writesNothingIfAValueHasNoJsonForm() {
    List<Object> circle = new ArrayList<>();
    circle.add(circle);
    Map.of(
            "NaN (Double)", Double.NaN,
            "Optional.empty (Optional)", List.of(Optional.empty()),
            "the key 1 (Integer)", Map.of(1, 2),
            "nested too deeply", List.of(circle))
        .forEach((named, value) ->
            assertRefused(
                () -> store.add(List.of(entry("a", Map.of()), entry("b", Map.of("k", value)))),
                ErrorCode.INVALID_RECORD,
                "document 'b'",
                "metadata 'k'",
                named));
    assertThat(all()).isEmpty();
  }

  @Test
  void putsKeysIntoColumnsOfTheirNames() {
    create(
        List.of("id"),
        "id int64",
        "price decimal(9,2)",
        "ratio float32",
        "day date",
        "tags list<int32>",
        "author struct<name: string>");
    Map<String, Object> metadata =
        Map.of(
            "price",
            19.99,
            "ratio",
            0.1,
            "day",
            "2026-01-31",
            "tags",
            List.of(1, 2),
            "author",
            Map.of("name", "Ann"));

    add("7", metadata);

    assertThat(all().get(0).metadata())
        .containsEntry("price", new BigDecimal("19.99"))
        .containsEntry("ratio", 0.1f)
        .containsEntry("day", "2026-01-31")
        .containsEntry("tags", List.of(1, 2))
        .containsEntry("author", Map.of("name", "Ann"));
    assertThat(found(equal("author.name", "Ann"))).containsExactly("7");
    assertThat(found(equal("day", LocalDate.of(2026, 1, 31)))).containsExactly("7");
    assertRefused(() -> add("8", Map.of("day", 5)), ErrorCode.INVALID_RECORD, "'day'", "5", "date");
    assertRefused(() -> add("8", Map.of("lang", "en")), ErrorCode.UNKNOWN_FIELD, "[lang]", "json");
    assertRefused(() -> found(equal("lang", "en")), ErrorCode.UNKNOWN_FIELD, "'lang'", "price");
    assertRefused(() -> add("x", Map.of()), ErrorCode.INVALID_ARGUMENT, "'x'", "int64");
  }

  @Test
  void looksInBothPlacesAfterAColumnWasAdded() {
    add("before", Map.of("year", 2020));
    add("without", Map.of());
    database.addAttributes("docs", List.of(new Attribute("year", ScalarType.INT64)));
    add("after", Map.of("year", 2020));

    assertThat(stored("after")).containsEntry("year", 2020L).containsEntry("metadata", "{}");
    assertThat(found(equal("year", 2020))).containsExactlyInAnyOrder("before", "after");
    assertThat(found(new Not(equal("year", 2020)))).containsExactly("without");
    assertThat(found(new Missing("year"))).containsExactly("without");
  }

  @Test
  void doesNotTakeAValueOfAnotherTypeInAMapForAMissingOne() {
    AttributeType strings = new AttributeType.Map(ScalarType.STRING, ScalarType.STRING, true);
    database.createCollection(
        CollectionSpec.of(
            "docs",
            new CollectionSchema(
                IdType.STRING,
                List.of(VectorField.of("embedding", 2, Metric.COSINE)),
                List.of(
                    new Attribute("text", ScalarType.STRING),
                    new Attribute("metadata", strings)))));
    add("before", Map.of("year", "2020"));
    database.addAttributes("docs", List.of(new Attribute("year", ScalarType.INT64)));

    assertThat(found(new Missing("year"))).isEmpty();
    assertThatThrownBy(() -> store.deleteWhere(new Not(equal("year", 2020))))
        .hasMessageContaining("before");
    assertThat(all()).hasSize(1);
  }

  @Test
  void prefersAKeyWithDotsToAPath() {
    add("nested", Map.of("a", Map.of("b", 1)));
    add("both", Map.of("a", Map.of("b", 1), "a.b", 2));

    assertThat(found(equal("a.b", 1))).containsExactly("nested");
    assertThat(found(equal("a.b", 2))).containsExactly("both");
  }

  @Test
  void comparesTheDecimalsAndTimesThatPythonStoresAsStrings() {
    add("a", Map.of("price", "20.00", "at", "2026-01-31T13:00:00+01:00"));

    assertThat(found(equal("price", new BigDecimal("20")))).containsExactly("a");
    assertThat(found(equal("price", 20))).isEmpty();
    assertThat(found(equal("at", Instant.parse("2026-01-31T12:00:00Z")))).containsExactly("a");
    assertThat(found(equal("at", OffsetDateTime.parse("2026-01-31T13:00:00Z")))).isEmpty();
  }

  @Test
  void deletesNothingIfAMatchDependsOnAValueOfAnotherType() {
    add("number", Map.of("year", 2020));
    add("string", Map.of("year", "2020"));
    add("other", Map.of("year", 2021));
    add("without", Map.of());
    MetadataFilter otherYears = new Not(equal("year", 2020));

    assertThat(found(otherYears)).containsExactlyInAnyOrder("string", "other", "without");
    assertRefused(
        () -> store.deleteWhere(otherYears),
        ErrorCode.INVALID_FILTER,
        "document 'string'",
        "{\"year\":\"2020\"}");
    assertThat(all()).hasSize(4);

    store.deleteWhere(new Not(new In("year", List.of(2020, "2020"))));
    assertThat(all()).extracting(Hit::id).containsExactlyInAnyOrder("number", "string");
  }

  @Test
  void deletesBesideValuesOfAnotherTypeThatTheFilterExcludes() {
    add("kept", Map.of("year", "2020", "lang", "de"));
    add("deleted", Map.of("year", 2021, "lang", "en"));

    store.deleteWhere(new And(new Not(equal("year", 2020)), equal("lang", "en")));

    assertThat(all()).extracting(Hit::id).containsExactly("kept");
  }

  @Test
  void matchesNothingWithAnEmptyList() {
    add("a", Map.of("year", 2020));

    assertThat(found(new In("year", List.of()))).isEmpty();
    assertThat(found(new Not(new In("year", List.of())))).containsExactly("a");
  }

  @Test
  void refusesFilterValuesThatNoDocumentCanHave() {
    add("a", Map.of());

    assertRefused(() -> found(equal("k", Double.NaN)), ErrorCode.INVALID_FILTER, "'k'", "NaN");
    assertRefused(() -> found(equal("k", List.of(1))), ErrorCode.INVALID_FILTER, "'k'", "[1]");
    assertRefused(() -> found(equal("k", "\ud83d")), ErrorCode.INVALID_FILTER, "'k'", "surrogate");
  }

  @Test
  void keepsALongChainOfAlternativesWithinTheDepthThatANodeAccepts() {
    add("a", Map.of());
    MetadataFilter chain = equal("k", 0);
    for (int i = 1; i < 2 * FilterParser.MAX_DEPTH; i++) {
      chain = new Or(chain, equal("k", i));
    }

    Translation translation = translate(chain);

    assertThat(FilterParser.parse(FilterText.toSql(translation.matches())))
        .isEqualTo(translation.matches());
  }

  @Test
  void completesAPlainIdWithTheTenant() {
    createForTenants();

    assertThat(add("7", Map.of("tenant", "acme", "lang", "en"))).isEqualTo("[\"acme\",\"7\"]");
    assertThat(add("[\"apex\", \"7\"]", Map.of())).isEqualTo("[\"apex\",\"7\"]");
    assertThat(add("[draft]", Map.of("tenant", "apex"))).isEqualTo("[\"apex\",\"[draft]\"]");

    assertThat(store.search(VECTOR, 9, Optional.of(equal("tenant", "acme"))))
        .extracting(Hit::metadata)
        .containsExactly(Map.of("tenant", "acme", "id", "7", "lang", "en"));
    // Only a filter of this form skips shards.
    assertThat(FilterText.toSql(translate(equal("tenant", "acme")).matches()))
        .isEqualTo("tenant = 'acme'");
  }

  @Test
  void refusesIdsThatDoNotMakeOneKey() {
    createForTenants();

    assertRefused(() -> add("7", Map.of()), ErrorCode.INVALID_RECORD, "'tenant' is missing");
    assertRefused(() -> add("[\"7\"]", Map.of()), ErrorCode.INVALID_ARGUMENT, "[tenant, id]");
    assertRefused(() -> add("[null,\"7\"]", Map.of()), ErrorCode.INVALID_ARGUMENT, "is null");
    assertRefused(
        () -> add("[\"acme\",\"7\"]", Map.of("tenant", "apex")),
        ErrorCode.INVALID_RECORD,
        "'apex'",
        "'acme'");
  }

  @Test
  void deletesByAPlainIdUnlessTenantsShareIt() {
    createForTenants();
    String acme = add("7", Map.of("tenant", "acme"));
    String apex = add("7", Map.of("tenant", "apex"));
    add("8", Map.of("tenant", "apex"));

    assertRefused(() -> store.delete(List.of("8", "7")), ErrorCode.INVALID_ARGUMENT, acme, apex);
    assertThat(all()).hasSize(3);

    store.delete(List.of("8", "9", acme));
    assertThat(all()).extracting(Hit::id).containsExactly(apex);
  }

  @Test
  void refusesACollectionThatDoesNotFit() {
    add("a", Map.of());
    Map.of(
            "no string column 'body'; set the text column to one of [text]",
            new StoreLayout("docs", "body", Optional.empty(), Optional.empty()),
            "no vector column 'v'; set the vector column to one of [embedding]",
            new StoreLayout("docs", "text", Optional.of("v"), Optional.empty()),
            "its metric is COSINE, not DOT",
            new StoreLayout("docs", "text", Optional.empty(), Optional.of(Metric.DOT)))
        .forEach((message, layout) ->
            assertRefused(
                () -> DocumentStore.creating(database, layout),
                ErrorCode.INVALID_CONFIGURATION,
                message));
  }

  @Test
  void derivesTheSimilarityFromTheMetric() {
    Map.of(Metric.COSINE, 1.0, Metric.DOT, 4.0, Metric.EUCLIDEAN, 0.25, Metric.MANHATTAN, 0.25)
        .forEach((metric, similarity) -> {
          StoreLayout layout =
              new StoreLayout("docs", "text", Optional.empty(), Optional.of(metric));
          DocumentStore other = DocumentStore.creating(new ExactDatabase(), layout);
          other.add(List.of(entry("a", Map.of())));

          assertThat(other.search(DenseVector.of(4, 0), 1, Optional.empty()))
              .extracting(Hit::similarity)
              .containsExactly(similarity);
        });
  }

  private void createForTenants() {
    create(List.of("tenant", "id"), "tenant string", "id string", "metadata json");
  }

  /** Each column is a name and a type. The first column of a composite key partitions. */
  private void create(List<String> key, String... columns) {
    List<TableColumn> all = new ArrayList<>();
    for (String column : columns) {
      String[] parts = column.split(" ", 2);
      all.add(new Attribute(parts[0], TypeText.parse(parts[1])));
    }
    all.add(new Attribute("text", ScalarType.STRING));
    all.add(VectorField.of("vector", 2, Metric.COSINE));
    CollectionSchema schema = CollectionSchema.ofTable(all, key);
    database.createCollection(
        CollectionSpec.of("docs", key.size() > 1 ? schema.withPartitionKey(key.get(0)) : schema));
  }

  private static Entry entry(String id, Map<String, Object> metadata) {
    return new Entry(id, "text of " + id, metadata, VECTOR);
  }

  private static MetadataFilter equal(String key, Object value) {
    return new Compare(key, Operator.EQUAL, value);
  }

  private String add(String id, Map<String, Object> metadata) {
    return store.add(List.of(entry(id, metadata))).get(0);
  }

  private List<Hit> all() {
    return store.search(VECTOR, 100, Optional.empty());
  }

  private List<String> found(MetadataFilter filter) {
    return store.search(VECTOR, 100, Optional.of(filter)).stream().map(Hit::id).toList();
  }

  private Map<String, Object> stored(String id) {
    List<VectorRecord> records =
        database.collection("docs").get(List.of(RecordId.of(id)), Projection.ATTRIBUTES);
    return records.get(0).attributes();
  }

  private Translation translate(MetadataFilter filter) {
    DocumentTable table = new DocumentTable(database.collection("docs"), LAYOUT);
    return new FilterTranslator(table).translate(filter);
  }

  private static void assertRefused(ThrowingCallable call, ErrorCode code, String... named) {
    assertThatExceptionOfType(VicinalException.class)
        .isThrownBy(call)
        .withMessageContainingAll(named)
        .extracting(VicinalException::code)
        .isEqualTo(code);
  }
}
