package io.vicinal.spark.write;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.spark.columns.ColumnNames;
import java.util.List;
import org.apache.spark.sql.types.StructType;

/** Refuses a write of uncut documents to a table of chunks, and says what takes them. */
public final class WholeDocuments {
  private WholeDocuments() {}

  /** Refuses rows that have no column for the number of a chunk. */
  public static void refuseByName(CollectionSchema table, StructType rows) {
    if (hasChunks(table) && ColumnNames.find(rows, number(table)).isEmpty()) {
      throw refusal(table);
    }
  }

  /** Refuses rows that have too few columns for a chunk, and as many as a document. */
  public static void refuseByPosition(CollectionSchema table, StructType rows) {
    if (hasChunks(table) && rows.size() < table.columns().size()) {
      CollectionSchema documents = Chunking.in(table).orElseThrow().documents(table);
      // They come without the vector.
      if (rows.size() == documents.columns().size() - 1) {
        throw refusal(table);
      }
    }
  }

  private static boolean hasChunks(CollectionSchema table) {
    return table.layout().properties().containsKey(ChunkingProperties.TEXT)
        && table.key().names().size() > 1;
  }

  private static String number(CollectionSchema table) {
    List<String> key = table.key().names();
    return key.get(key.size() - 1);
  }

  private static VicinalException refusal(CollectionSchema table) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("Cannot write whole documents to a table of chunks: the rows lack the column '%s'. To"
                + " have them cut and embedded, keep them in an Iceberg or Delta table and run"
                + " CALL CATALOG.system.sync('SOURCE', 'TARGET'); or append chunks with their"
                + " numbers and vectors, and with the option 'replace-documents'")
            .formatted(Printable.of(number(table))));
  }
}
