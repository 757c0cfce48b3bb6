package io.vicinal.spark.write;

import io.vicinal.spark.interop.Seqs;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.json.StructsToJsonEvaluator;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * The rows that one attempt of a task has refused, as lines of JSON. A row is JSON within a string,
 * so that the letters of all tables have one schema, which no bad value can upset.
 */
final class DeadLetterFile {
  private static final StructType LETTER =
      StructType.fromDDL(
          "collection STRING, key STRING, column STRING, code STRING, reason STRING, row STRING");

  /** Spark would leave out nulls, and cut timestamps to milliseconds. */
  private static final Map<String, String> FORMAT =
      Map.of("ignoreNullFields", "false", "timestampFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX");

  private final String name = UUID.randomUUID().toString();
  private final DeadLetters folder;
  private final String write;
  private final String collection;
  private final StructsToJsonEvaluator rows;
  private final StructsToJsonEvaluator letters = json(LETTER);
  private @Nullable OutputStream output;

  /** There is no file until a row is added. */
  DeadLetterFile(DeadLetters folder, String write, String collection, StructType columns) {
    this.folder = folder;
    this.write = write;
    this.collection = collection;
    this.rows = json(columns);
  }

  void add(InternalRow row, RefusedRowException refusal) {
    Object[] letter =
        Stream.of(
                collection,
                refusal.key(),
                refusal.column(),
                refusal.code().name(),
                refusal.getMessage(),
                rows.evaluate(row).toString())
            .map(UTF8String::fromString)
            .toArray();
    try {
      if (output == null) {
        output = new BufferedOutputStream(folder.open(write, name));
      }
      ((UTF8String) letters.evaluate(new GenericInternalRow(letter))).writeTo(output);
      output.write('\n');
    } catch (IOException e) {
      throw folder.failure(e);
    }
  }

  /** Closes the file, and returns its name if there is one. */
  @Nullable String finish() {
    if (output == null) {
      return null;
    }
    try {
      output.close();
      return name;
    } catch (IOException e) {
      throw folder.failure(e);
    }
  }

  void discard() {
    if (finish() != null) {
      folder.discard(write, name);
    }
  }

  private static StructsToJsonEvaluator json(StructType columns) {
    return new StructsToJsonEvaluator(Seqs.map(FORMAT), columns, Option.apply("UTC"));
  }
}
