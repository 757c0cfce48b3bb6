package io.vicinal.tools.files;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** JSON objects, one a row: as lines, or as the elements of one array. Numbers keep all digits. */
final class JsonLinesFormat implements FileFormat {
  private static final int LONGEST_STRING = 1 << 27;
  private static final int MAX_DEPTH = 200;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(LONGEST_STRING)
                  .maxNestingDepth(MAX_DEPTH)
                  .build())
          .build();

  private final FileOptions options;

  JsonLinesFormat(FileOptions options) {
    this.options = options;
  }

  @Override
  public Contents survey(List<Path> files) {
    Map<String, ValueProfile> profiles = new LinkedHashMap<>();
    long count = 0;
    for (Path file : files) {
      try (RowReader rows = open(file)) {
        for (var row = rows.next(); row != null; row = rows.next(), count++) {
          row.forEach((name, value) ->
              profiles.computeIfAbsent(name, unused -> new ValueProfile()).addJson(value, rows));
        }
      }
    }
    return ValueProfile.contentsOf(profiles, count);
  }

  @Override
  public RowReader open(Path file, Collection<String> columns) {
    return open(file);
  }

  private RowReader open(Path file) {
    try {
      return new Rows(
          file,
          FACTORY.createParser(TextFiles.open(file, options.encoding())),
          options.values().nulls());
    } catch (IOException e) {
      throw FileFaults.unreadable(file, e);
    }
  }

  @Override
  public ValueEncoding encoding() {
    return ValueEncoding.JSON;
  }

  private static final class Rows implements RowReader {
    private final Path file;
    private final JsonParser json;
    private final Set<String> nulls;
    private long line;

    Rows(Path file, JsonParser json, Set<String> nulls) {
      this.file = file;
      this.json = json;
      this.nulls = nulls;
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() {
      try {
        JsonToken token = json.nextToken();
        while (token == JsonToken.END_ARRAY
            || (token == JsonToken.START_ARRAY && json.getParsingContext().getParent().inRoot())) {
          token = json.nextToken();
        }
        if (token == null) {
          return null;
        }
        line = json.currentTokenLocation().getLineNr();
        if (token != JsonToken.START_OBJECT) {
          throw FileFaults.at(file, line, "no JSON object; expected one with the columns of a row");
        }
        Map<String, @Nullable Object> row = object();
        row.replaceAll(
            (name, value) -> value instanceof String text && nulls.contains(text) ? null : value);
        return row;
      } catch (JsonProcessingException e) {
        throw malformed(e.getOriginalMessage());
      } catch (NumberFormatException e) {
        throw malformed(String.valueOf(e.getMessage()));
      } catch (IOException e) {
        throw FileFaults.unreadable(file, e);
      }
    }

    private VicinalException malformed(String reason) {
      return FileFaults.at(
          file,
          json.getParsingContext().inRoot() ? json.currentLocation().getLineNr() : line,
          "no valid JSON ("
              + reason.replaceFirst("(?s) \\((start marker|for \\w+ start).*", "")
              + "); expected one object a line");
    }

    private Map<String, @Nullable Object> object() throws IOException {
      Map<String, @Nullable Object> object = new LinkedHashMap<>();
      for (String key = json.nextFieldName(); key != null; key = json.nextFieldName()) {
        object.put(key, value(json.nextToken()));
      }
      return object;
    }

    private List<@Nullable Object> array() throws IOException {
      List<@Nullable Object> array = new ArrayList<>();
      for (JsonToken next = json.nextToken();
          next != JsonToken.END_ARRAY;
          next = json.nextToken()) {
        array.add(value(next));
      }
      return array;
    }

    private @Nullable Object value(JsonToken token) throws IOException {
      return switch (token) {
        case START_OBJECT -> object();
        case START_ARRAY -> array();
        case VALUE_NUMBER_INT ->
            json.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                ? json.getDecimalValue()
                : (Object) json.getLongValue();
        case VALUE_NUMBER_FLOAT -> fraction();
        case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
        case VALUE_NULL -> null;
        default -> json.getText();
      };
    }

    /** A decimal has no NaN, no infinity and no negative zero. */
    private Object fraction() throws IOException {
      if (json.isNaN()) {
        return json.getDoubleValue();
      }
      BigDecimal number = json.getDecimalValue();
      return number.signum() == 0 && json.getText().startsWith("-") ? (Object) (-0.0) : number;
    }

    @Override
    public String place() {
      return file + ", line " + line;
    }

    @Override
    public void close() {
      try {
        json.close();
      } catch (IOException e) {
        throw FileFaults.unreadable(file, e);
      }
    }
  }
}
