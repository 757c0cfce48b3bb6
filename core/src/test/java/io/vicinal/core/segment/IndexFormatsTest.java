package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.KeyRanges;
import io.vicinal.core.attribute.ListedKeys;
import io.vicinal.core.attribute.SortKeys;
import io.vicinal.core.attribute.StoredAttributes;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.sparse.SealedPostings;
import io.vicinal.core.sparse.SparseRows;
import io.vicinal.core.text.QueryTerms;
import io.vicinal.core.text.TextColumn;
import io.vicinal.core.text.TextIndex;
import io.vicinal.core.text.TextSearch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Runs the contract on every format of the registry. */
class IndexFormatsTest {
  @Test
  void everyFormatIsTestedHereUnderItsName() {
    assertThat(IndexFormats.all())
        .extracting(IndexFormat::name)
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(IndexFormatsTest.class.getDeclaredClasses())
                .map(contract -> contract.getSimpleName().toLowerCase(Locale.ROOT))
                .toList());
  }

  @Nested
  class Hnsw extends VectorIndexFormatContract {
    /** Fewer vectors are not quantized. */
    private static final int QUANTIZED = 2000;

    @Override
    VectorIndexFormat format() {
      return IndexFormats.HNSW;
    }

    @Test
    void verifyFindsTheQuantizedVectorsOfOtherRows() {
      assertVerifyFindsOtherValues(QUANTIZED);
    }

    @Test
    void keepsItsCalibration() {
      int[] values = values(0, QUANTIZED);
      Written written = write(values);
      IndexEffort effort = IndexEffort.of(new SearchEffort.RecallTarget(0.9));

      VectorIndex opened = format().open(column(values), written.input());

      assertThat(opened.isCalibrationDue(QUANTIZED)).isFalse();
      assertThat(opened.ef(effort, 10)).isPresent().isEqualTo(written.index.ef(effort, 10));
    }
  }

  @Nested
  class Ivf extends VectorIndexFormatContract {
    @Override
    VectorIndexFormat format() {
      return IndexFormats.IVF;
    }

    @Test
    void verifyFindsTheCodesOfOtherRows() {
      assertVerifyFindsOtherValues(COUNT);
    }
  }

  @Nested
  class Flat extends VectorIndexFormatContract {
    @Override
    VectorIndexFormat format() {
      return IndexFormats.FLAT;
    }
  }

  @Nested
  class Postings extends IndexFormatContract<SparseRows, SealedPostings> {
    @Override
    IndexFormat<SparseRows, SealedPostings> format() {
      return IndexFormats.POSTINGS;
    }

    @Override
    SparseRows column(int[] values) {
      return new SparseRows(
          values.length,
          entries ->
              IntStream.range(0, values.length)
                  .forEach(row -> entries.accept(row, values[row], 1)));
    }

    @Override
    int find(SealedPostings index, int value) {
      SparseVector query = SparseVector.of(new int[] {value}, new float[] {1});
      return index.nearest(query, 1, row -> true, RowOrder.BY_ORDINAL).row(0);
    }

    @Test
    void verifyFindsTheListsOfOtherRows() {
      assertVerifyFindsOtherValues(COUNT);
    }
  }

  @Nested
  class Bm25 extends IndexFormatContract<TextColumn, TextIndex> {
    private final TextField field = TextField.of("t", TextAnalyzer.STANDARD);

    @Override
    IndexFormat<TextColumn, TextIndex> format() {
      return IndexFormats.TEXT;
    }

    @Override
    TextColumn column(int[] values) {
      return new TextColumn(
          TextAnalysis.of(field),
          values.length,
          (from, visitor) ->
              IntStream.range(from, values.length)
                  .forEach(row -> visitor.visit(row, "number " + values[row])));
    }

    @Override
    int find(TextIndex index, int value) {
      QueryTerms terms = QueryTerms.of(MatchQuery.of("number " + value), field);
      return new TextSearch(terms, index.statistics(terms, Integer.MAX_VALUE, new RoaringBitmap()))
          .best(List.of(index), 1, row -> true, RowOrder.BY_ORDINAL, Float.POSITIVE_INFINITY)
          .row(0);
    }

    @Test
    void verifyFindsTheTermsOfOtherRows() {
      assertVerifyFindsOtherValues(COUNT);
    }
  }

  @Nested
  class Keys extends IndexFormatContract<KeyColumn, KeyIndex> {
    private final BufferAllocator allocator = new RootAllocator();
    private final List<Rows> columns = new ArrayList<>();

    @AfterAll
    void close() {
      columns.forEach(Rows::release);
      allocator.close();
    }

    @Override
    IndexFormat<KeyColumn, KeyIndex> format() {
      return IndexFormats.KEYS;
    }

    @Override
    KeyColumn column(int[] values) {
      CollectionSchema schema =
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)), List.of());
      List<VectorRecord> records =
          Arrays.stream(values)
              .mapToObj(
                  id -> new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of(0)), Map.of()))
              .toList();
      Rows rows = SegmentFixture.rows(schema, records, 64, allocator);
      columns.add(rows);
      return new KeyColumn(IdType.INT64, rows, row -> true);
    }

    @Override
    int find(KeyIndex index, int value) {
      return index.row(index.first(value));
    }

    @Test
    void verifyFindsTheKeysOfOtherRows() {
      assertVerifyFindsOtherValues(COUNT);
    }

    @Test
    void writesTheSameFileFromRunsOnDisk() {
      int[] values = values(-COUNT / 2, COUNT);
      values[7] = values[150];
      KeyColumn column = new KeyColumn(IdType.INT64, column(values).rows(), row -> row / 30 != 2);

      Written inMemory = new Written(output -> format().write(column, OPTIONS, output));
      Written merged = new Written(output -> new KeyFormat(30).write(column, OPTIONS, output));

      assertThat(merged.directory.list()).containsExactly(KeyIndex.FILE);
      assertThat(merged.directory.bytes(KeyIndex.FILE))
          .isEqualTo(inMemory.directory.bytes(KeyIndex.FILE));
      assertThat(merged.index.size()).isEqualTo(COUNT - 30);
    }
  }

  @Nested
  class Attributes extends IndexFormatContract<AttributeColumns, StoredAttributes> {
    /** A key that a list has so often gets a block to itself, which leaves no row in doubt. */
    private static final int REPEATS = 8;

    private final IndexedField field = IndexedField.of("a", IndexedField.Kind.ELEMENTS);

    @Override
    IndexFormat<AttributeColumns, StoredAttributes> format() {
      return IndexFormats.ATTRIBUTES;
    }

    @Override
    AttributeColumns column(int[] values) {
      ListedKeys keys =
          new ListedKeys(
              values.length, row -> Collections.nCopies(REPEATS, SortKeys.of(values[row])));
      return new AttributeColumns(values.length, List.of(field), each -> keys);
    }

    @Override
    int find(StoredAttributes index, int value) {
      KeyRanges key = KeyRanges.equalTo(SortKeys.of(value));
      return index.find(field, key, Integer.MAX_VALUE).orElseThrow().certain().first();
    }

    @Test
    void verifyFindsTheKeysOfOtherRows() {
      assertVerifyFindsOtherValues(COUNT);
    }
  }
}
