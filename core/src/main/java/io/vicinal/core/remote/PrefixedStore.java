package io.vicinal.core.remote;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Shows the objects below one folder of another store, which it closes in the end. */
final class PrefixedStore implements SegmentStore {
  private final SegmentStore all;
  private final String folder;

  PrefixedStore(SegmentStore all, String folder) {
    this.all = all;
    this.folder = folder;
  }

  @Override
  public String location() {
    return all.location(folder);
  }

  @Override
  public void put(String key, ByteBuffer content) {
    all.put(full(key), content);
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return all.get(full(key));
  }

  @Override
  public List<Entry> list(String prefix) {
    return all.list(full(prefix)).stream()
        .map(each -> new Entry(relative(each.key()), each.modifiedAt(), each.version()))
        .toList();
  }

  @Override
  public void delete(String key) {
    all.delete(full(key));
  }

  @Override
  public OpenUpload upload(String key) {
    return new Writing(key, all.upload(full(key)));
  }

  @Override
  public List<Upload> unfinished(String prefix) {
    return all.unfinished(full(prefix)).stream()
        .<Upload>map(each -> new Listed(relative(each.key()), each))
        .toList();
  }

  @Override
  public RemoteFiles reader() {
    return new PrefixedFiles(all.reader(), folder);
  }

  @Override
  public void close() {
    all.close();
  }

  private String full(String key) {
    return folder + "/" + key;
  }

  private String relative(String key) {
    return key.substring(folder.length() + 1);
  }

  private record Listed(String key, Upload upload) implements Upload {
    @Override
    public void abort() {
      upload.abort();
    }
  }

  private record Writing(String key, OpenUpload upload) implements OpenUpload {
    @Override
    public void write(ByteBuffer part) {
      upload.write(part);
    }

    @Override
    public void finish() {
      upload.finish();
    }

    @Override
    public void abort() {
      upload.abort();
    }
  }
}
