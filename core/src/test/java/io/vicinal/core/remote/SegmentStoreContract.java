package io.vicinal.core.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ObjectStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What backups, attached directories and shared collections need of every store. */
public abstract class SegmentStoreContract {
  /** The objects of one test, in a folder of their own. */
  protected SegmentStore store;

  /** Opens a whole bucket. */
  protected abstract SegmentStore open();

  /** The folder of all tests, whose name has to be escaped in a URL. */
  protected String folder() {
    return "day=1 10%3A00 B\u00fccher c++ #&";
  }

  /** Whether the store can list the uploads that are not finished. */
  protected boolean listsUploads() {
    return true;
  }

  /** A buffer whose content starts neither at its array's start nor at its own. */
  protected static ByteBuffer text(String content) {
    byte[] padded = ("..." + content + "..").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.wrap(padded, 1, padded.length - 3).slice().position(2);
  }

  /** Asserts that each kind of request fails as one that may be repeated. */
  protected static void assertUnavailable(SegmentStore down) {
    List<Runnable> requests =
        List.of(
            () -> down.put("a/file", text("x")),
            () -> down.get("a/file"),
            () -> down.list("a/"),
            () -> down.delete("a/file"),
            () -> down.upload("a/file").write(text("x")),
            () -> down.reader().list("a"),
            () -> down.reader().read("a/file", 0, new byte[1]));
    for (Runnable request : requests) {
      assertThatThrownBy(request::run)
          .hasMessageContaining(down.location("a/"))
          .isInstanceOfSatisfying(
              VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }
  }

  @BeforeEach
  void openFolder() {
    store = open().below(List.of(folder(), "" + UUID.randomUUID()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void putsReplacesAndDeletesObjects() {
    ByteBuffer first = text("first");
    store.put("a/one", first);
    store.put("a/empty", text(""));
    String version = store.list("a/").get(1).version();
    assertThat(store.get("a/one")).contains(text("first"));
    assertThat(store.get("a/empty")).contains(text(""));
    assertThat(first.remaining()).isEqualTo(5);

    store.put("a/one", text("the second"));
    assertThat(store.get("a/one")).contains(text("the second"));
    assertThat(store.list("a/").get(1).version()).isNotEqualTo(version);

    store.delete("a/one");
    store.delete("a/one");
    assertThat(store.get("a/one")).isEmpty();
  }

  @Test
  void listsObjectsAtAnyDepthAndFilesOfOneFolder() {
    for (String key : List.of("a/z", "a/b/deep", "ab/other", "a/a", "top")) {
      store.put(key, text(key));
    }

    assertThat(store.list("a/"))
        .extracting(ObjectStore.Entry::key)
        .containsExactly("a/a", "a/b/deep", "a/z");
    assertThat(store.list("none/")).isEmpty();
    assertThat(store.reader().list("a")).isEqualTo(Map.of("a", 3L, "z", 3L));
    assertThat(store.reader().list("")).isEqualTo(Map.of("top", 3L));
    assertThat(store.reader().list("none")).isEmpty();
  }

  @Test
  void readsRangesAndReportsAMissingOrShortFileAsDamage() {
    store.put("a/file", text("0123456789"));
    RemoteFiles files = store.reader();
    byte[] four = new byte[4];

    files.read("a/file", 6, four);
    assertThat(four).asString(StandardCharsets.UTF_8).isEqualTo("6789");
    files.read("a/file", 1, four);
    assertThat(four).asString(StandardCharsets.UTF_8).isEqualTo("1234");
    for (int position : List.of(7, 10, 50)) {
      assertThatThrownBy(() -> files.read("a/file", position, four))
          .isInstanceOf(DamagedFileException.class)
          .hasMessageContainingAll(store.location("a/file"), "the end of the file");
    }
    assertThatThrownBy(() -> files.read("a/none", 0, four))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageContainingAll(store.location("a/none"), "none of that name");
  }

  @Test
  void showsAnUploadOnlyWhenItIsFinished() {
    int part = SegmentStore.LEAST_PART_BYTES + 1;
    byte[] content = new byte[2 * part + 17];
    new Random(1).nextBytes(content);
    SegmentStore.OpenUpload upload = store.upload("a/large");
    // The writer fills the same buffer again.
    ByteBuffer buffer = ByteBuffer.allocate(part);
    for (int start = 0; start < content.length; start += part) {
      upload.write(
          buffer.clear().put(content, start, Math.min(part, content.length - start)).flip());
    }
    List<SegmentStore.Upload> listed = store.unfinished("a/");
    assertThat(store.list("a/")).isEmpty();
    assertThat(store.get("a/large")).isEmpty();

    upload.finish();
    listed.forEach(SegmentStore.Upload::abort);

    assertThat(Arrays.mismatch(store.get("a/large").orElseThrow().array(), content)).isEqualTo(-1);
    assertThat(store.unfinished("a/")).isEmpty();
  }

  @Test
  void leavesNothingOfAnAbortedUpload() {
    store.put("a/empty", text(""));
    SegmentStore.OpenUpload own = store.upload("a/own");
    own.write(ByteBuffer.allocate(SegmentStore.LEAST_PART_BYTES));
    store.upload("a/abandoned").write(ByteBuffer.allocate(SegmentStore.LEAST_PART_BYTES));

    own.abort();
    List<SegmentStore.Upload> abandoned = store.unfinished("a/");
    abandoned.forEach(SegmentStore.Upload::abort);

    assertThat(abandoned)
        .extracting(SegmentStore.Upload::key)
        .isEqualTo(listsUploads() ? List.of("a/abandoned") : List.of());
    assertThat(store.unfinished("a/")).isEmpty();
    assertThat(store.list("a/")).extracting(ObjectStore.Entry::key).containsExactly("a/empty");
  }
}
