package io.vicinal.kafka.debezium;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.protocol.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;

/** A table with values of many types, large ones among them, and what its collection must hold. */
record Articles(Postgres postgres, String table) {
  /** Such a vector has 4 KB, and PostgreSQL keeps values above 2 KB out of their row. */
  private static final int DIMENSION = 1024;

  private static final String NUMBERS =
      "ARRAY(SELECT round(random() * 4096) / 4096 FROM generate_series(1, " + DIMENSION + "))";
  private static final String WORDS =
      "(SELECT string_agg(md5(random()::text), ' ') FROM generate_series(1, 300))";
  private static final String MOMENT = "timestamp '2001-02-03' + random() * interval '9000 days'";

  /**
   * An attribute.
   *
   * @param random an expression for a new value
   * @param read makes the attribute's value of the column's in {@code to_json}
   */
  private record Column(
      String name, String sqlType, String type, String random, Function<JsonNode, Object> read) {}

  private static final List<Column> COLUMNS =
      List.of(
          new Column("title", "text", "string", "'Größe ' || random()", JsonNode::asText),
          new Column("body", "text", "string", WORDS, JsonNode::asText),
          new Column(
              "meta", "jsonb", "json", "json_build_object('a', " + WORDS + ")", JsonNode::asText),
          new Column(
              "tags",
              "text[]",
              "list<string>",
              "string_to_array(" + WORDS + ", ' ')",
              array -> array.valueStream().map(JsonNode::asText).toList()),
          new Column(
              "scores",
              "float8[]",
              "list<float64>",
              NUMBERS,
              array -> array.valueStream().map(JsonNode::asDouble).toList()),
          new Column("pages", "int DEFAULT 5", "int32", "random() * 9", JsonNode::asInt),
          new Column(
              "price",
              "numeric(9, 2)",
              "decimal(9,2)",
              "random() * 99",
              number -> new BigDecimal(number.asText()).setScale(2)),
          new Column(
              "printed",
              "timestamptz",
              "timestamp",
              MOMENT,
              text -> OffsetDateTime.parse(text.asText()).toInstant()),
          new Column(
              "edited",
              "timestamp(3)",
              "timestamp_ntz",
              MOMENT,
              text -> LocalDateTime.parse(text.asText())),
          new Column("due", "date", "date", MOMENT, text -> LocalDate.parse(text.asText())),
          new Column("alarm", "time(3)", "time", MOMENT, text -> LocalTime.parse(text.asText())));

  static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING,
          List.of(VectorField.of("embedding", DIMENSION, Metric.EUCLIDEAN).asNullable()),
          COLUMNS.stream()
              .map(each -> new Attribute(each.name, TypeText.parse(each.type)))
              .toList());

  /**
   * Creates the table.
   *
   * @param key the constraint of the column {@code id}
   */
  Articles create(String key, String replicaIdentity) throws IOException, InterruptedException {
    List<String> columns = COLUMNS.stream().map(each -> each.name + " " + each.sqlType).toList();
    postgres.sql(
        "CREATE TABLE %s (id text %s, embedding vector(%d), %s); ALTER TABLE %s REPLICA IDENTITY %s"
            .formatted(table, key, DIMENSION, String.join(", ", columns), table, replicaIdentity));
    return this;
  }

  /** A statement that inserts a row with every value. */
  String insert(String id) {
    List<String> values = COLUMNS.stream().map(Column::random).toList();
    return "INSERT INTO %s VALUES ('%s', %s, %s);"
        .formatted(table, id, NUMBERS, String.join(", ", values));
  }

  String update(String id, String assignments) {
    return "UPDATE %s SET %s WHERE id = '%s';".formatted(table, assignments, id);
  }

  String delete(String id) {
    return "DELETE FROM %s WHERE id = '%s';".formatted(table, id);
  }

  /** Inserts, updates of one column, changes of the key and deletes, in a random order. */
  void changeAtRandom(SplittableRandom random, int count) throws IOException, InterruptedException {
    List<String> ids = new ArrayList<>(postgres.sql("SELECT id FROM " + table + " ORDER BY id"));
    StringBuilder script = new StringBuilder("SELECT setseed(" + random.nextDouble() + ");");
    for (int i = 0; i < count; i++) {
      String fresh = Long.toHexString(random.nextLong());
      int kind = ids.isEmpty() ? 0 : random.nextInt(10);
      String id = ids.isEmpty() ? fresh : ids.get(random.nextInt(ids.size()));
      Column column = COLUMNS.get(random.nextInt(COLUMNS.size()));
      script.append(
          switch (kind) {
            case 0, 1 -> insert(fresh);
            case 2 -> update(id, "id = '" + fresh + "'");
            case 3 -> delete(id);
            case 4 -> update(id, "embedding = " + (random.nextBoolean() ? NUMBERS : "NULL"));
            case 5, 6 -> update(id, column.name + " = NULL");
            default -> update(id, column.name + " = " + column.random);
          });
      if (kind <= 2) {
        ids.add(fresh);
      }
      if (kind == 2 || kind == 3) {
        ids.remove(id);
      }
    }
    postgres.sql(script.toString());
  }

  /** The rows as records, by their ids. */
  Map<String, VectorRecord> rows() throws IOException, InterruptedException {
    Map<String, VectorRecord> rows = new TreeMap<>();
    String query =
        ("SELECT to_jsonb(t) || jsonb_build_object('meta', meta::text, 'embedding',"
                + " embedding::real[]) FROM %s t")
            .formatted(table);
    for (String line : postgres.sql(query)) {
      JsonNode row = Json.readTree(line.getBytes(StandardCharsets.UTF_8), "a row");
      Map<String, Object> attributes = new HashMap<>();
      COLUMNS.stream()
          .filter(column -> row.hasNonNull(column.name))
          .forEach(column -> attributes.put(column.name, column.read.apply(row.get(column.name))));
      Map<String, DenseVector> vectors =
          row.hasNonNull("embedding")
              ? Map.of(
                  "embedding",
                  DenseVector.of(Json.read(row.get("embedding"), float[].class, "a vector")))
              : Map.of();
      String id = row.get("id").asText();
      rows.put(id, new VectorRecord(RecordId.of(id), vectors, attributes));
    }
    return rows;
  }
}
