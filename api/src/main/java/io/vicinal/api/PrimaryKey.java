package io.vicinal.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The columns that identify a record, and the {@link RecordId} that their values make.
 *
 * <p>One column of type int64 or string <em>is</em> the id. For any other key the id is
 * <em>derived</em>: the columns are stored as attributes that are never null, and the id is the
 * value of a single integer, the text of any other single value, or a JSON array of several, as in
 * {@code ["doc-7",3]}. Equal keys have equal ids, and the reverse.
 *
 * @param columns one or more, in the order of the key
 */
public record PrimaryKey(List<Attribute> columns) {
  /** The table property that names the key's columns, separated by commas. */
  public static final String PROPERTY = "primary-key";

  /** Marks the columns as not null; refuses types whose values cannot be compared exactly. */
  public PrimaryKey {
    columns = columns.stream().map(Attribute::notNull).toList();
    if (columns.isEmpty() || columns.stream().distinct().count() < columns.size()) {
      throw invalid("primary key " + names(columns) + "; expected one or more columns, each once");
    }
    for (Attribute column : columns) {
      if (!KeyText.supports(column.type())) {
        throw invalid(
            ("primary key column '%s' has the type %s; expected an integer, decimal, string, UUID,"
                    + " date, time, timestamp, boolean or binary column: name another in %s")
                .formatted(column.name(), TypeText.format(column.type()), PROPERTY));
      }
    }
  }

  /** A key of one column that is the id. */
  public static PrimaryKey of(String name, IdType type) {
    ScalarType scalar = type == IdType.INT64 ? ScalarType.INT64 : ScalarType.STRING;
    return new PrimaryKey(List.of(new Attribute(name, scalar)));
  }

  /**
   * The names of a table's key columns as the table spells them: those declared, or else {@code
   * id}. Letter case counts only where it tells two columns apart.
   *
   * @param declared see {@link #PROPERTY}; a name with a comma in it is written in backquotes
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming {@value #PROPERTY}
   */
  public static List<String> resolve(Optional<String> declared, List<String> table) {
    List<String> wanted = declared.map(PrimaryKey::split).orElse(List.of(CollectionSchema.ID));
    List<String> key = new ArrayList<>();
    for (String name : wanted) {
      List<String> found =
          table.contains(name)
              ? List.of(name)
              : table.stream().filter(name::equalsIgnoreCase).toList();
      if (found.size() != 1) {
        throw invalid(
            "%s column '%s' for the key among %s; set '%s' to the column or columns that identify"
                    .formatted(found.isEmpty() ? "no" : "more than one", name, table, PROPERTY)
                + " a row, separated by commas");
      }
      key.add(found.get(0));
    }
    return List.copyOf(key);
  }

  private static List<String> split(String declared) {
    // A comma separates where an even number of backquotes follows it.
    return Stream.of(declared.split(",(?=(?:[^`]*`[^`]*`)*[^`]*$)", -1))
        .map(String::strip)
        .map(name ->
            name.length() > 1 && name.startsWith("`") && name.endsWith("`")
                ? name.substring(1, name.length() - 1).replace("``", "`")
                : name)
        .toList();
  }

  /** The key as a value of {@value #PROPERTY}, which {@link #resolve} reads. */
  public String toProperty() {
    return String.join(",", names().stream().map(PrimaryKey::quoted).toList());
  }

  private static String quoted(String name) {
    boolean plain = name.indexOf(',') < 0 && name.indexOf('`') < 0 && name.equals(name.strip());
    return plain ? name : "`" + name.replace("`", "``") + "`";
  }

  /** The names of the columns. */
  public List<String> names() {
    return names(columns);
  }

  private static List<String> names(List<Attribute> columns) {
    return columns.stream().map(Attribute::name).toList();
  }

  /** Whether the id is computed from the columns, which are attributes then. */
  public boolean isDerived() {
    AttributeType first = columns.get(0).type();
    return columns.size() > 1 || (first != ScalarType.INT64 && first != ScalarType.STRING);
  }

  /** The type of the ids. */
  public IdType idType() {
    return columns.size() == 1 && KeyText.isInteger(columns.get(0).type())
        ? IdType.INT64
        : IdType.STRING;
  }

  /**
   * The id of the record with these values, one for each column, in the class of its type.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} for a value that is null or does not
   *     fit its column, and for an id that is empty or too long
   */
  public RecordId id(List<?> values) {
    if (values.size() != columns.size()) {
      throw refused("the key " + values + "; expected one value for each of " + names());
    }
    for (int i = 0; i < columns.size(); i++) {
      Object value = values.get(i);
      String fault =
          value == null
              ? "null; expected a value in every row"
              : ValueRules.fault(columns.get(i).type(), value);
      if (fault != null) {
        throw refused("key column '" + columns.get(i).name() + "': " + fault);
      }
    }
    return idType() == IdType.INT64
        ? RecordId.of(((Number) values.get(0)).longValue())
        : RecordId.of(KeyText.format(columns, values));
  }

  /**
   * The inverse of {@link #id}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if no values make this id
   */
  public List<Object> values(RecordId id) {
    List<Object> values = KeyText.parse(columns, id.toString()).orElseThrow(() -> notOfThisKey(id));
    RecordId canonical = id(values);
    if (!canonical.equals(id)) {
      throw refused("id " + id + " of the key " + names() + "; expected it as " + canonical);
    }
    return values;
  }

  private VicinalException notOfThisKey(RecordId id) {
    List<String> parts =
        columns.stream().map(each -> each.name() + ": " + TypeText.format(each.type())).toList();
    return refused(
        "id %s; expected %s of the key %s"
            .formatted(id, columns.size() == 1 ? "a value" : "a JSON array of the values", parts));
  }

  private static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }

  private static VicinalException refused(String message) {
    return new VicinalException(ErrorCode.INVALID_RECORD, message);
  }
}
