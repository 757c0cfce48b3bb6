package io.vicinal.spark.table;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.util.MapData;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/**
 * Something that {@code CALL CATALOG.system.NAME(…)} does.
 *
 * @param name as CALL names it
 * @param description what it does, for DESCRIBE PROCEDURE
 * @param signature its parameters; those that may be left out come last
 * @param result the columns that it returns, if any
 * @param body does it, and returns the rows
 */
public record SystemProcedure(
    String name,
    String description,
    List<Parameter> signature,
    StructType result,
    Function<Arguments, List<Row>> body) {
  private static final DataType MAP =
      DataTypes.createMapType(DataTypes.StringType, DataTypes.StringType);

  /** A parameter, which takes a string or a map of strings. */
  public record Parameter(String name, DataType type, boolean isOptional) {}

  public static Parameter text(String name) {
    return new Parameter(name, DataTypes.StringType, false);
  }

  public static Parameter optionalText(String name) {
    return new Parameter(name, DataTypes.StringType, true);
  }

  public static Parameter optionalMap(String name) {
    return new Parameter(name, MAP, true);
  }

  /** Runs it with Catalyst's value for each parameter, empty where it was left out or is null. */
  public List<Row> call(List<Optional<Object>> values) {
    return body.apply(new Arguments(this, values));
  }

  /** The values of a call, in the order of the procedure's parameters. */
  public record Arguments(SystemProcedure procedure, List<Optional<Object>> values) {
    /** The argument, unless it was left out or is null. */
    public Optional<String> findText(Parameter parameter) {
      return find(parameter).map(Object::toString);
    }

    /**
     * An argument that is {@code 'true'} or {@code 'false'}, unless it was left out or is null.
     *
     * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is another text
     */
    public Optional<Boolean> findFlag(Parameter parameter) {
      Optional<String> text = findText(parameter);
      if (text.filter(each -> !each.matches("(?i)true|false")).isPresent()) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "argument '%s' of %s is '%s'; expected 'true' or 'false'"
                .formatted(parameter.name(), procedure.name(), text.get()));
      }
      return text.map(Boolean::valueOf);
    }

    private Optional<Object> find(Parameter parameter) {
      return values.get(procedure.signature().indexOf(parameter));
    }

    /** The entries of a map that are not null; none if it was left out. */
    public Map<String, String> map(Parameter parameter) {
      Map<String, String> entries = new HashMap<>();
      if (find(parameter).orElse(null) instanceof MapData map) {
        for (int i = 0; i < map.numElements(); i++) {
          if (!map.valueArray().isNullAt(i)) {
            entries.put(
                map.keyArray().getUTF8String(i).toString(),
                map.valueArray().getUTF8String(i).toString());
          }
        }
      }
      return entries;
    }

    /**
     * The argument.
     *
     * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is null
     */
    public String text(Parameter parameter) {
      return findText(parameter)
          .orElseThrow(() ->
              new VicinalException(
                  ErrorCode.INVALID_ARGUMENT,
                  ("argument '" + parameter.name() + "' of " + procedure.name())
                      + " is null; expected a string"));
    }
  }
}
