package io.vicinal.tools.load;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.server.text.TextInput;
import io.vicinal.tools.files.DataSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Which texts of the files are embedded for a collection. The files of one that chunks hold
 * documents, unless they have the numbers of chunks, as an export does.
 *
 * @param input how their rows differ from records
 * @param sources the files' columns with those texts, by their names in the input
 * @param fields the vector fields that are computed
 */
record TextColumns(TextInput input, Map<String, String> sources, Set<String> fields) {
  /**
   * Those of an import.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the flags do not fit the files
   *     or the collection
   */
  static TextColumns of(DataSet data, CollectionSpec spec, TableOptions table, TextOptions text) {
    CollectionSchema schema = spec.schema();
    List<String> columns = new ArrayList<>(data.names());
    columns.removeAll(TableOptions.resolve("--ignore", table.ignored(), data));
    Map<String, String> embed = new HashMap<>();
    text.embed()
        .forEach((field, column) ->
            embed.put(
                schema
                    .vectorField(ColumnNames.match(field, schema.layout().order()).orElse(field))
                    .name(),
                TableOptions.resolve("--embed", column, data)));
    Set<String> fields = new HashSet<>(embed.keySet());
    Map<String, String> sources = new HashMap<>();
    Optional<Chunking> chunking = chunking(schema, columns, table);
    requireAgreement(spec, chunking, text);
    if (chunking.isPresent()) {
      Optional<String> named = Optional.ofNullable(embed.remove(chunking.get().vector()));
      sources.put(chunking.get().text(), documentText(data, chunking.get(), columns, named, text));
      fields.add(chunking.get().vector());
    }
    if (fields.isEmpty() && text.model().isPresent() && !SourceProperties.hasAny(schema)) {
      throw Invalid.argument(
          "--embed-model has no effect; expected it with --embed, or for documents");
    }
    Set<String> unstored = new HashSet<>();
    for (Map.Entry<String, String> pair : embed.entrySet()) {
      String source = pair.getValue();
      Optional<String> stored = ColumnNames.match(source, schema.layout().order());
      if (stored.isEmpty()) {
        unstored.add(source);
      } else if (!columns.contains(source)) {
        throw Invalid.argument(
            "--embed and --ignore both name '%s', which '%s' stores; leave out the latter"
                .formatted(source, spec.name()));
      }
      pair.setValue(stored.orElse(source));
      sources.putIfAbsent(pair.getValue(), source);
    }
    return new TextColumns(
        new TextInput(chunking.isPresent(), embed, unstored, Map.of()), sources, fields);
  }

  /** That of the collection, if the files hold documents. */
  private static Optional<Chunking> chunking(
      CollectionSchema schema, List<String> columns, TableOptions table) {
    List<String> key = schema.key().names();
    boolean hasChunks =
        key.size() == 1
            || table.key().size() == key.size()
            || ColumnNames.match(key.get(key.size() - 1), columns).isPresent();
    return hasChunks ? Optional.empty() : Chunking.in(schema);
  }

  private static void requireAgreement(
      CollectionSpec spec, Optional<Chunking> chunking, TextOptions text) {
    if (text.chunk().isPresent() && chunking.isEmpty()) {
      throw Invalid.argument(
          ("--chunk, but '%s' exists without the property '%s', or the files have the numbers of"
                  + " its chunks; leave the flag out, or choose another name")
              .formatted(spec.name(), ChunkingProperties.TEXT));
    }
    if (text.chunkTokens().isPresent()
        && !text.chunkTokens().equals(chunking.map(Chunking::tokens))) {
      throw Invalid.argument(
          "--chunk-tokens, but '%s' exists with another size; leave the flag out"
                  .formatted(spec.name())
              + ", or set its property 'chunking.tokens'");
    }
    if (text.analyzer().isPresent()
        && !text.analyzer().equals(chunking.flatMap(each -> analyzer(spec, each)))) {
      throw Invalid.argument(
          "--chunk-analyzer, but '%s' exists without such an index; leave the flag out"
                  .formatted(spec.name())
              + ", or set its property 'text.%s.analyzer'"
                  .formatted(chunking.orElseThrow().text()));
    }
  }

  private static Optional<TextAnalyzer> analyzer(CollectionSpec spec, Chunking chunking) {
    return Optional.of(chunking.text())
        .filter(TextProperties.declared(spec.schema())::contains)
        .map(column -> spec.schema().textField(column).analyzer());
  }

  /** Documents without it would lose their chunks. */
  private static String documentText(
      DataSet data,
      Chunking chunking,
      List<String> columns,
      Optional<String> embedded,
      TextOptions text) {
    Optional<String> chunked =
        text.chunk().map(name -> TableOptions.resolve("--chunk", name, data));
    if (chunked.isPresent() && embedded.isPresent() && !chunked.equals(embedded)) {
      throw Invalid.argument(
          "--embed names '%s', which gets the chunks of '%s'; expected another vector field"
              .formatted(chunking.vector(), chunked.get()));
    }
    return chunked
        .or(() -> embedded)
        .or(() -> ColumnNames.match(chunking.text(), columns))
        .orElseThrow(() ->
            Invalid.argument(
                "%s has no column '%s' with the text of documents; name one of %s with --chunk"
                    .formatted(data.path(), chunking.text(), columns)));
  }
}
