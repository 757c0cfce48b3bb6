package io.vicinal.server.s3;

import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.config.S3Options;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;

/** Adds multipart uploads and reads by range to the objects of a bucket. */
public final class S3SegmentStore implements SegmentStore {
  private final String bucket;
  private final S3ObjectStore objects;
  private final Supplier<S3Reader> openReader;

  /** Backups read no ranges, so this is opened at its first use. Guarded by this object. */
  private @Nullable S3Reader reader;

  /**
   * Sends no request yet.
   *
   * @param option the one that names the bucket, for messages
   * @param readTimeout how long the store may be silent while a search may be waiting
   */
  public S3SegmentStore(
      String bucket,
      String option,
      S3Options options,
      Duration readTimeout,
      Map<String, String> environment) {
    this.bucket = bucket;
    this.objects = new S3ObjectStore(bucket, option, options, environment);
    this.openReader = () -> S3Reader.open(options, readTimeout, environment);
  }

  @Override
  public String location() {
    return objects.location();
  }

  @Override
  public void put(String key, ByteBuffer content) {
    objects.put(key, content);
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return objects.get(key);
  }

  @Override
  public List<ObjectStore.Entry> list(String prefix) {
    return objects.list(prefix);
  }

  @Override
  public void delete(String key) {
    objects.delete(key);
  }

  @Override
  public OpenUpload upload(String key) {
    String id =
        objects.send(
            "write",
            key,
            client ->
                client
                    .createMultipartUpload(request -> request.bucket(bucket).key(key))
                    .uploadId());
    return new Multipart(key, id);
  }

  @Override
  public List<Upload> unfinished(String prefix) {
    return objects.send(
        "list the uploads in",
        prefix,
        client ->
            client
                .listMultipartUploadsPaginator(request -> request.bucket(bucket).prefix(prefix))
                .uploads()
                .stream()
                .<Upload>map(each -> new Multipart(each.key(), each.uploadId()))
                .toList());
  }

  @Override
  public synchronized RemoteFiles reader() {
    if (reader == null) {
      reader = openReader.get();
    }
    return reader.files(bucket);
  }

  @Override
  public synchronized void close() {
    objects.close();
    if (reader != null) {
      reader.close();
    }
  }

  private final class Multipart implements OpenUpload {
    private final String key;
    private final String id;
    private final List<CompletedPart> parts = new ArrayList<>();

    Multipart(String key, String id) {
      this.key = key;
      this.id = id;
    }

    @Override
    public String key() {
      return key;
    }

    @Override
    public void write(ByteBuffer part) {
      int number = parts.size() + 1;
      String tag =
          objects.send(
              "write",
              key,
              client ->
                  client
                      .uploadPart(
                          request ->
                              request
                                  .bucket(bucket)
                                  .key(key)
                                  .uploadId(id)
                                  .partNumber(number)
                                  .contentMD5(S3ObjectStore.md5(part)),
                          S3ObjectStore.body(part))
                      .eTag());
      parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    }

    @Override
    public void finish() {
      objects.send(
          "write",
          key,
          client ->
              client.completeMultipartUpload(request ->
                  request
                      .bucket(bucket)
                      .key(key)
                      .uploadId(id)
                      .multipartUpload(whole -> whole.parts(parts))));
    }

    @Override
    public void abort() {
      objects.send(
          "abort the upload of",
          key,
          client -> {
            try {
              return client.abortMultipartUpload(
                  request -> request.bucket(bucket).key(key).uploadId(id));
            } catch (NoSuchUploadException e) {
              // It was finished or aborted since the listing.
              return e;
            }
          });
    }
  }
}
