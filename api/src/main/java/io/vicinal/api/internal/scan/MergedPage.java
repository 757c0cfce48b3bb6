package io.vicinal.api.internal.scan;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordPage;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A page that is merged from ordered scans while it is read. It holds one record of each scan.
 *
 * <p>The position behind a record is its sort key and one more byte, so it lies before all greater
 * keys. That byte is the number of the record's source: members of a federation can have equal
 * keys.
 */
public final class MergedPage implements RecordPage {
  private final List<RecordCursor> sources;
  private final RecordOrder order;
  private final CursorFormat cursors;
  private final UnaryOperator<VectorRecord> projection;
  private final Queue<Head> heads =
      new PriorityQueue<>(Comparator.comparing(Head::behind, Arrays::compareUnsigned));
  private final RequestMeter meter = RequestMeter.current().part();
  private byte[] position;
  private long left;
  private boolean closed;

  /** The next record of a source, the position behind it, and what both are charged. */
  @SuppressWarnings("ArrayRecordComponent") // The queue compares heads by its comparator.
  private record Head(VectorRecord record, int source, byte[] behind, long bytes) {}

  private MergedPage(
      List<RecordCursor> sources,
      OrderedScan scan,
      CursorFormat cursors,
      UnaryOperator<VectorRecord> projection) {
    this.sources = sources;
    this.order = scan.order();
    this.cursors = cursors;
    this.projection = projection;
    this.position = scan.from();
    this.left = scan.limit() - 1;
  }

  /**
   * See {@link VectorCollection#page}.
   *
   * @param incarnation see {@link CursorFormat}
   * @param sources opens scans that together have all records; the page closes them
   */
  public static RecordPage open(
      CollectionSpec spec,
      long incarnation,
      PageRequest request,
      Function<OrderedScan, List<RecordCursor>> sources) {
    RecordOrder order = RecordOrder.of(spec.schema(), request.orderBy());
    Projection read = order.covering(request.projection(), spec.schema());
    Set<String> returned = request.projection().allFields(spec.schema());
    CursorFormat cursors = new CursorFormat(spec, incarnation, request);
    // One more than wanted tells whether there are more.
    long limit = Math.min(request.limit(), Long.MAX_VALUE - 1) + 1;
    OrderedScan scan =
        new OrderedScan(
            new ScanRequest(request.filter(), read, OptionalLong.of(limit)),
            order,
            request.cursor().map(cursors::decode).orElse(new byte[0]));
    MergedPage page =
        new MergedPage(
            sources.apply(scan),
            scan,
            cursors,
            read.equals(request.projection()) ? record -> record : record -> record.only(returned));
    try {
      IntStream.range(0, page.sources.size()).forEach(page::advance);
      return page;
    } catch (RuntimeException | Error e) {
      page.close();
      throw e;
    }
  }

  /** Where one of up to 256 sources goes on, if others may have the same keys. */
  public static byte[] positionOf(int source, OrderedScan scan) {
    byte[] from = scan.from();
    int last = from.length - 1;
    return last >= 0 && source > Byte.toUnsignedInt(from[last]) ? Arrays.copyOf(from, last) : from;
  }

  private void advance(int source) {
    RecordCursor scan = sources.get(source);
    if (scan.hasNext()) {
      long before = meter.taken();
      VectorRecord record = meter.call(scan::next);
      byte[] key = order.keyOf(record);
      meter.take(key.length);
      byte[] behind = Arrays.copyOf(key, key.length + 1);
      behind[key.length] = (byte) source;
      heads.add(new Head(record, source, behind, meter.taken() - before));
    }
  }

  @Override
  public boolean hasNext() {
    return !closed && hasUnread();
  }

  private boolean hasUnread() {
    return left > 0 && !heads.isEmpty();
  }

  @Override
  public VectorRecord next() {
    if (!hasNext()) {
      throw new NoSuchElementException("the page has ended");
    }
    Head head = heads.remove();
    meter.giveBack(head.bytes());
    RequestMeter.current().take(head.bytes());
    position = head.behind();
    left--;
    advance(head.source());
    return projection.apply(head.record());
  }

  @Override
  public Optional<String> nextCursor() {
    if (hasUnread()) {
      throw new IllegalStateException("the page has unread records; read them first");
    }
    return heads.isEmpty() ? Optional.empty() : Optional.of(cursors.encode(position));
  }

  @Override
  public void close() {
    closed = true;
    sources.forEach(RecordCursor::close);
    meter.close();
  }
}
