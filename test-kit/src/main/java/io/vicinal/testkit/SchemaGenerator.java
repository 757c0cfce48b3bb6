package io.vicinal.testkit;

import static io.vicinal.testkit.ValueGenerator.oneOf;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.Storage;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Named;

/** Schemas of collections. */
public final class SchemaGenerator {
  private static final HnswParameters SMALL = HnswParameters.of(8, 40, 40);

  /** Those of system columns and of the id, keywords, and some that need quotes or escapes. */
  private static final List<String> NAMES =
      List.of(
          "id",
          "ID",
          "_id",
          "__id",
          "_op",
          "__op",
          "_seq",
          "_fields",
          "_if_absent",
          "_if_version",
          "_distance",
          "_score",
          "_query",
          "_change_type",
          "text",
          "Text",
          "and",
          "null",
          "1st",
          "a b",
          "a.b",
          "a,b",
          "a`b",
          "a\"b",
          "it's",
          "../x",
          "größe",
          "名前",
          "line\nbreak");

  private SchemaGenerator() {}

  /**
   * A field for each metric, named after it in lower case, and an attribute of each scalar type
   * ({@code a_int32}) and of a list of each ({@code l_int32}).
   */
  public static CollectionSchema everything(IdType idType) {
    List<VectorField> fields = new ArrayList<>();
    for (Metric metric : Metric.values()) {
      int dimension = 3 + fields.size();
      fields.add(new VectorField(lower(metric), dimension, metric, SMALL));
    }
    List<Attribute> attributes = new ArrayList<>();
    for (ScalarType type : ScalarType.values()) {
      attributes.add(new Attribute("a_" + lower(type), type));
      attributes.add(new Attribute("l_" + lower(type), new ListType(type)));
    }
    return new CollectionSchema(idType, fields, attributes);
  }

  /**
   * A table with a composite key, columns that are called as system columns are, a nullable vector
   * field, and a column of every type, alone and in a list, a map and a struct.
   */
  public static CollectionSchema everyColumn() {
    List<TableColumn> columns = new ArrayList<>();
    columns.add(new Attribute("chunk no.", ScalarType.INT32));
    columns.add(new VectorField("_op", 3, Metric.COSINE, SMALL).asNullable());
    columns.add(new Attribute("id", ScalarType.STRING).notNull());
    columns.add(new Attribute("_seq", ScalarType.STRING));
    columns.add(new VectorField("_distance", 2, Metric.EUCLIDEAN, SMALL).with(Storage.MAPPED));
    columns.add(new Attribute("_id", LogicalType.INT8));
    List<Struct.Field> fields = new ArrayList<>();
    for (AttributeType type : TypeGenerator.LEAVES) {
      String name = TypeText.format(type);
      columns.add(new Attribute(name, type));
      columns.add(new Attribute("list of " + name, AttributeType.Array.of(type, true)));
      fields.add(new Struct.Field(name, type));
    }
    Struct struct = new Struct(fields);
    AttributeType numbers = new ListType(ScalarType.INT32, true);
    columns.add(new Attribute("struct", struct));
    columns.add(new Attribute("structs", new AttributeType.Map(ScalarType.STRING, struct, true)));
    columns.add(new Attribute("by day", new AttributeType.Map(ScalarType.DATE, numbers, false)));
    columns.add(new Attribute("matrix", AttributeType.Array.of(numbers, true)));
    return CollectionSchema.ofTable(columns, List.of("_seq", "chunk no."));
  }

  /**
   * {@link #everything} with integer ids and {@link #everyColumn}, whose ids are strings; for a
   * method source.
   */
  public static List<Named<CollectionSchema>> widest() {
    return List.of(
        Named.of("a plain collection", everything(IdType.INT64)),
        Named.of("a table", everyColumn()));
  }

  /** A {@linkplain #table table}, or now and then a collection with a plain layout. */
  public static CollectionSchema any(SplittableRandom random) {
    return random.nextInt(4) == 0 ? plain(random) : table(random);
  }

  /** {@linkplain #any Any} schema, with vectors of 33 to 72 components, which get quantized. */
  static CollectionSchema withWideVectors(SplittableRandom random) {
    CollectionSchema narrow = any(random);
    List<VectorField> wide = new ArrayList<>();
    for (VectorField field : narrow.vectorFields()) {
      VectorField wider =
          new VectorField(field.name(), random.nextInt(33, 73), field.metric(), SMALL)
              .with(field.storage())
              .with(field.elementType());
      wide.add(varied(field.nullable() ? wider.asNullable() : wider));
    }
    return new CollectionSchema(
        narrow.idType(),
        wide,
        narrow.sparseFields(),
        narrow.attributes(),
        narrow.versionField(),
        narrow.layout());
  }

  /**
   * A key of one to three columns, vector fields, sparse ones and attributes of any type, some of
   * them NOT NULL, in any order and under odd names.
   */
  static CollectionSchema table(SplittableRandom random) {
    List<String> names = new ArrayList<>(NAMES);
    Supplier<String> name = () -> names.remove(random.nextInt(names.size()));
    List<TableColumn> columns = new ArrayList<>();
    for (int i = random.nextBoolean() ? 1 : random.nextInt(2, 4); i > 0; i--) {
      columns.add(new Attribute(name.get(), TypeGenerator.key(random)));
    }
    List<String> key = columns.stream().map(TableColumn::name).toList();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      VectorField field =
          vectorField(name.get(), random).with(oneOf(List.of(ElementType.values()), random));
      columns.add(random.nextBoolean() ? field.asNullable() : field);
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      columns.add(new SparseField(name.get()));
    }
    for (int i = random.nextInt(8); i > 0; i--) {
      columns.add(new Attribute(name.get(), TypeGenerator.any(random), random.nextInt(4) > 0));
    }
    Collections.shuffle(columns, new Random(random.nextLong()));
    CollectionSchema table = CollectionSchema.ofTable(columns, key);
    return version(table.attributes(), random).map(table::withVersionField).orElse(table);
  }

  /** A {@linkplain #table table} whose key ends in the number of a document's chunk. */
  static CollectionSchema chunks(SplittableRandom random) {
    CollectionSchema documents = table(random);
    if (!documents.key().columns().stream().allMatch(column -> column.type().isOrdered())) {
      return chunks(random);
    }
    List<TableColumn> columns = new ArrayList<>(documents.columns());
    columns.add(new Attribute("chunk", oneOf(List.of(ScalarType.INT32, ScalarType.INT64), random)));
    List<String> key = new ArrayList<>(documents.key().names());
    String partitionKey = oneOf(key, random);
    key.add("chunk");
    CollectionSchema chunks = CollectionSchema.ofTable(columns, key).withPartitionKey(partitionKey);
    return documents.versionField().map(chunks::withVersionField).orElse(chunks);
  }

  /** A column that a collection can get later: a vector field or an attribute, nullable. */
  static TableColumn added(String name, SplittableRandom random) {
    return random.nextBoolean()
        ? vectorField(name, random).asNullable()
        : new Attribute(name, TypeGenerator.any(random));
  }

  /**
   * A key of either type, one to three vector fields, up to two sparse ones, and some attributes of
   * scalar types or lists of them, one of which may be the version.
   */
  private static CollectionSchema plain(SplittableRandom random) {
    List<VectorField> fields = new ArrayList<>();
    for (int i = random.nextInt(1, 4); i > 0; i--) {
      fields.add(vectorField("v" + i, random));
    }
    List<Attribute> attributes = new ArrayList<>();
    for (int i = random.nextInt(8); i > 0; i--) {
      ScalarType type = oneOf(List.of(ScalarType.values()), random);
      boolean list = random.nextInt(3) == 0;
      attributes.add(new Attribute("a" + i, list ? new ListType(type) : type));
    }
    List<SparseField> sparse = new ArrayList<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      sparse.add(new SparseField("s" + i));
    }
    IdType idType = oneOf(List.of(IdType.values()), random);
    return new CollectionSchema(idType, fields, sparse, attributes, version(attributes, random));
  }

  private static VectorField vectorField(String name, SplittableRandom random) {
    Metric metric = oneOf(List.of(Metric.values()), random);
    Storage storage = oneOf(List.of(Storage.values()), random);
    return varied(new VectorField(name, random.nextInt(1, 9), metric, SMALL).with(storage));
  }

  /** Half of the fields that can have an inverted file get one, and a third store float16. */
  private static VectorField varied(VectorField plain) {
    VectorField field = plain.dimension() % 3 == 0 ? plain.with(Precision.FLOAT16) : plain;
    return field.allowsIvf() && field.dimension() % 2 == 0 ? field.with(IndexType.IVF) : field;
  }

  private static Optional<String> version(List<Attribute> attributes, SplittableRandom random) {
    return attributes.stream()
        .filter(each -> CollectionSchema.VERSION_TYPES.contains(each.type()))
        .map(Attribute::name)
        .findFirst()
        .filter(name -> random.nextInt(3) == 0);
  }

  private static String lower(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
