package io.vicinal.protocol.records;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.RecordPage;
import io.vicinal.api.VectorRecord;
import io.vicinal.protocol.json.LazyList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records as REST returns them. They are encoded while the response is written, once. */
@JsonPropertyOrder({"records", "complete", "next"})
public final class RecordList {
  private final Iterator<JsonNode> records;
  private final @Nullable RecordPage page;

  private RecordList(Iterator<VectorRecord> records, @Nullable RecordPage page, RecordCodec codec) {
    this.records = new LazyList<>(records, codec::encode);
    this.page = page;
  }

  /** The records that were asked for by id. */
  public static RecordList of(List<VectorRecord> found, RecordCodec codec) {
    return new RecordList(found.iterator(), null, codec);
  }

  /** The records of a page, which stays open until the response is written. */
  public static RecordList of(RecordPage page, RecordCodec codec) {
    return new RecordList(page, page, codec);
  }

  @JsonProperty
  Iterator<JsonNode> records() {
    return records;
  }

  /** Of a page, whether it is the last. */
  @JsonProperty
  @Nullable Boolean complete() {
    return page == null ? null : page.nextCursor().isEmpty();
  }

  /** The cursor of the next page, if there is one. */
  @JsonProperty
  @Nullable String next() {
    return page == null ? null : page.nextCursor().orElse(null);
  }
}
