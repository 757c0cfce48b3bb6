package io.vicinal.core.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.filter.FilterPlanner.Plan;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SegmentFixture;
import io.vicinal.core.segment.StringColumn;
import io.vicinal.core.text.TextColumn;
import io.vicinal.core.text.TextIndexes;
import io.vicinal.testkit.Seed;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Indexes find what a test of each row finds. {@code IndexedFiltersTest} has all types. */
class FilterPlannerTest {
  private static final TextField BODY = TextField.of("body", TextAnalyzer.ENGLISH);

  /** More lookups than an index waits for. */
  private static final int ASKED = 8;

  private final MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);
  private final BufferAllocator allocator = new RootAllocator();
  private final List<Runnable> closing = new ArrayList<>();
  private final Seed seed = Seed.ofRun();

  @AfterEach
  void everythingIsGivenBack() {
    closing.forEach(Runnable::run);
    allocator.close();
    assertThat(budget.used(MemoryPart.ATTRIBUTES)).isZero();
  }

  @Test
  void costsWhatItMatchesWhateverTheRows() {
    Table table =
        new Table(
            List.of(
                new Attribute("tenant", ScalarType.STRING),
                new Attribute("n", ScalarType.INT64),
                new Attribute("tags", new ListType(ScalarType.STRING)),
                new Attribute("doc", ScalarType.JSON),
                new Attribute("gap", ScalarType.INT32)),
            10_000,
            row -> {
              String tenant = "tenant-" + row % 1000 + "/";
              Map<String, Object> values = new HashMap<>();
              values.put("tenant", tenant);
              values.put("n", row * 7919L % 10_000);
              values.put("tags", List.of("all", tenant));
              values.put("doc", "{\"of\": {\"tenant\": " + row % 1000 + "}}");
              return row % 1000 == 7 ? values : with(values, "gap", row % 2);
            });
    for (String sql :
        List.of(
            "tenant = 'tenant-7/'",
            "tenant IN ('tenant-7/', 'nobody')",
            "tenant LIKE 'tenant-7/%'",
            "n BETWEEN 5000 AND 5009",
            "n >= 5000 AND id >= 0 AND NOT n > 5009",
            "NOT (n < 5000 OR n >= 5010)",
            "id < 5 OR id >= 9995",
            "id = 0 OR n BETWEEN 5001 AND 5009",
            "ARRAY_CONTAINS(tags, 'all') AND ARRAY_CONTAINS(tags, 'tenant-7/')",
            "NOT ARRAY_CONTAINS(tags, 'none') AND tenant = 'tenant-7/'",
            "doc.of.tenant = 7",
            "gap IS NULL")) {
      Plan plan = table.indexed(FilterParser.parse(sql)).orElseThrow();
      assertThat(plan.rows().get().toArray()).as(sql).hasSize(10);
      assertThat(plan.isNegligible()).as("%s costs %d", sql, plan.cost()).isTrue();
    }
    // Six indexes, of which that of the lists has two keys a row.
    assertThat(budget.used(MemoryPart.ATTRIBUTES)).isBetween(7 * 40_000L, 7 * 55_000L);
  }

  @Test
  void subtractsTheFewRowsThatFailAnOperand() {
    Table table =
        new Table(
            List.of(
                new Attribute("tenant", ScalarType.INT64), new Attribute("n", ScalarType.INT64)),
            10_000,
            row ->
                row % 1000 == 7
                    ? Map.of("tenant", row % 10L)
                    : Map.of("tenant", row % 10L, "n", (long) row));
    Plan plan = table.indexed(FilterParser.parse("n >= 100 AND tenant = 7")).orElseThrow();

    assertThat(plan.rows().get().toArray())
        .containsExactly(
            IntStream.range(100, 10_000).filter(row -> row % 10 == 7 && row % 1000 != 7).toArray());
    assertThat(plan.cost()).as("neither reads 9,900 rows nor tests 1,000").isLessThan(1200);
  }

  @Test
  void leavesAScanOfTheFirstFewOfManyMatchesToTests() {
    Table table = new Table(List.of(), 10_000, row -> Map.of());
    Filter many = FilterParser.parse("id >= 100");
    assertThat(table.indexed(many)).isPresent();

    assertThat(table.planner(many).plan(table.indexed(), 10)).isEmpty();
    assertThat(table.planner(FilterParser.parse("id > 9900")).plan(table.indexed(), 10))
        .isPresent();
  }

  @Test
  void readsTheTextIndexForAMatchEvenInFewRowsAndBesideOtherConditions() {
    List<String> bodies = List.of("red foxes", "a fox, red", "", "hen");
    Table table =
        new Table(
            List.of(new Attribute(BODY.name(), ScalarType.STRING)),
            60,
            row -> row % 5 == 4 ? Map.of() : Map.of(BODY.name(), bodies.get(row % 5)));

    assertThat(table.checked(FilterParser.parse("body MATCH 'hens'")).map(Plan::cost))
        .contains(12L);
    for (String sql :
        List.of(
            "body NOT MATCH ALL 'fox red'",
            "body MATCH PHRASE 'red fox' IS NOT TRUE",
            "body MATCH 'fox' OR body LIKE '%e_'",
            "NOT (body MATCH 'the' OR id > 30)")) {
      assertThat(table.checked(FilterParser.parse(sql))).as(sql).isPresent();
    }
  }

  @Test
  void ordersFloatsAsTestsDo() {
    List<Object> floats =
        List.of(
            Double.NEGATIVE_INFINITY,
            -1.5,
            -Double.MIN_VALUE,
            -0.0,
            0.0,
            Double.MIN_VALUE,
            Double.POSITIVE_INFINITY,
            Double.NaN,
            Double.longBitsToDouble(-1));
    // NaN is no literal.
    agreeOn(ScalarType.FLOAT64, floats, floats.subList(0, floats.size() - 2));
  }

  @Test
  void ordersDecimalsAsTestsDo() {
    List<Object> decimals =
        Stream.of("-1e30", "-184467440737095516.16", "-0.01", "0", "92233720368547758.08", "1e30")
            .<Object>map(text -> new BigDecimal(text).setScale(2))
            .toList();
    agreeOn(new AttributeType.Decimal(38, 2), decimals, decimals);
  }

  @Test
  void ordersTextAsTestsDoAlsoWhereKeysAreCut() {
    List<Object> texts =
        new ArrayList<>(List.of("", "\0", "a", "a\0", "abc", "abc\0", "abcd", "é", "\uffee", "😀"));
    for (int length = KeyRanges.KEY_BYTES - 3; length <= KeyRanges.KEY_BYTES; length++) {
      texts.addAll(List.of("a".repeat(length), "a".repeat(length) + "\0", "a".repeat(length) + 1));
    }
    agreeOn(ScalarType.STRING, texts, texts);
  }

  @Test
  void ordersDocumentsAsTestsDo() {
    String documents =
        "-9223372036854775808 -1 -0.0 0 0.5 1 1.0 9007199254740992 9007199254740993"
            + " 9007199254740993.0 9223372036854775806 9223372036854775807 9223372036854775808"
            + " 1e999 -1e999 true false null [1] {} nonsense \"\" \"?\" \"1\" \"é\" \"\\uffee\""
            + " \"\\ud83d\" \"\\ude00\" \"😀\"";
    List<Object> literals =
        new ArrayList<>(List.of(Long.MIN_VALUE, 0L, 1L, (1L << 53) + 1, Long.MAX_VALUE));
    literals.addAll(List.of(-0.0, 0.5, 0x1p53, 0x1p63, new BigDecimal("9007199254740993.5")));
    literals.addAll(List.of(true, "", "?", "\uffee", "\ud83d", "😀"));
    agreeOn(ScalarType.JSON, List.of((Object[]) documents.split(" ")), literals);
  }

  /** Every condition on every literal, on values of which some are frequent and some are rare. */
  private void agreeOn(AttributeType type, List<Object> values, List<Object> literals) {
    SplittableRandom random = seed.random();
    List<Map<String, Object>> rows = new ArrayList<>();
    for (Object value : values) {
      IntStream.range(0, 1 + random.nextInt(12))
          .forEach(i -> rows.add(random.nextInt(rows.size() + 1), Map.of("x", value)));
    }
    while (rows.size() < AttributeIndexes.LEAST_ROWS) {
      rows.add(random.nextInt(rows.size()), Map.of());
    }
    Table table = new Table(List.of(new Attribute("x", type)), rows.size(), rows::get);
    FieldReference x = FieldReference.of("x");
    Filter absent = new Filter.IsNull(x);
    Filter half = FilterParser.parse("id < " + rows.size() / 2);
    assertThat(table.indexed(absent)).isPresent();
    assertThat(table.indexed(half)).isPresent();
    for (Object literal : literals) {
      List<Filter> conditions = new ArrayList<>();
      for (Filter.Operator operator : Filter.Operator.values()) {
        conditions.add(new Filter.Comparison(x, operator, literal));
      }
      Object other = literals.get(random.nextInt(literals.size()));
      conditions.add(new Filter.In(x, List.of(literal, other)));
      if (literal instanceof String prefix) {
        conditions.add(new Filter.StartsWith(x, prefix));
      }
      for (Filter condition : conditions) {
        table.checked(condition);
        table.checked(new Filter.Not(condition));
        // Most rows have no value, so this one is answered by its exceptions.
        table.checked(new Filter.And(List.of(new Filter.Or(List.of(condition, absent)), half)));
      }
    }
  }

  private static Map<String, Object> with(Map<String, Object> values, String name, Object value) {
    values.put(name, value);
    return values;
  }

  private final class Table {
    private final CollectionSchema schema;
    private final Rows rows;
    private final AttributeIndexes indexes = new AttributeIndexes();
    private final TextIndexes texts = TextIndexes.growing();

    Table(List<Attribute> attributes, int count, IntFunction<Map<String, Object>> values) {
      CollectionSchema plain =
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), attributes);
      schema = plain.findAttribute(BODY.name()).isPresent() ? plain.withTextField(BODY) : plain;
      Map<String, DenseVector> vectors = Map.of("v", DenseVector.of(1));
      List<VectorRecord> records =
          IntStream.range(0, count)
              .mapToObj(row -> new VectorRecord(RecordId.of(row), vectors, values.apply(row)))
              .toList();
      rows = SegmentFixture.rows(schema, records, count / 3, allocator);
      closing.addAll(List.of(rows::release, indexes::close, texts::close));
    }

    IndexedRows indexed() {
      TextColumn body = StringColumn.of(rows, BODY.name(), TextAnalysis.of(BODY));
      return new IndexedRows(
          rows, indexes, field -> Optional.of(texts.covering(BODY.name(), body, budget)));
    }

    FilterPlanner planner(Filter filter) {
      return new FilterPlanner(RowFilter.of(FilterBinding.bind(filter, schema)), budget);
    }

    /** The plan of a filter that was asked for often. */
    Optional<Plan> indexed(Filter filter) {
      IntStream.range(0, ASKED).forEach(i -> planner(filter).plan(indexed(), Long.MAX_VALUE));
      return checked(filter);
    }

    Optional<Plan> checked(Filter filter) {
      FilterPlanner planner = planner(filter);
      Optional<Plan> plan = planner.plan(indexed(), Long.MAX_VALUE);
      plan.ifPresent(found ->
          assertThat(found.rows().get().toArray())
              .as("%s, %s", filter, seed)
              .isEqualTo(planner.filter().matches(rows).stream().toArray()));
      return plan;
    }
  }
}
