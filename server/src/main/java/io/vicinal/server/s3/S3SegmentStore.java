package io.vicinal.server.s3;

import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.config.LakeLocation;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.S3Options;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;

/** Adds multipart uploads and reads by range to the objects below a prefix of a bucket. */
public final class S3SegmentStore implements SegmentStore {
  /** A search may wait for the read, and another attempt is often faster than a silent one. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  private final S3ObjectStore objects;
  private final S3Reader reader;
  private final LakeLocation location;

  private S3SegmentStore(S3ObjectStore objects, S3Reader reader, LakeLocation location) {
    this.objects = objects;
    this.reader = reader;
    this.location = location;
  }

  /** The store of a configuration, which is a bucket or a mounted folder. Sends no request yet. */
  public static SegmentStore orMounted(
      NodeConfiguration.Sharing place, Map<String, String> environment) {
    return place.location().bucket().isPresent()
        ? open(place.location(), place.s3(), environment)
        : SegmentStore.of(place.location().folder());
  }

  /** Sends no request yet. */
  public static SegmentStore open(
      LakeLocation location, S3Options options, Map<String, String> environment) {
    return new S3SegmentStore(
        S3ObjectStore.open(location, Options.SHARED_LOCATION.key(), options, environment),
        S3Reader.open(options, READ_TIMEOUT, environment),
        location);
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
                    .createMultipartUpload(request -> request.bucket(bucket()).key(full(key)))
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
                .listMultipartUploadsPaginator(
                    request -> request.bucket(bucket()).prefix(full(prefix)))
                .uploads()
                .stream()
                .<Upload>map(
                    each -> new Multipart(each.key().substring(full("").length()), each.uploadId()))
                .toList());
  }

  @Override
  public RemoteFiles reader() {
    return reader.files(bucket(), location.path());
  }

  private String bucket() {
    return location.bucket().orElseThrow();
  }

  private String full(String key) {
    return objects.root() + key;
  }

  @Override
  public void close() {
    objects.close();
    reader.close();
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
                                  .bucket(bucket())
                                  .key(full(key))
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
              client.completeMultipartUpload(
                  request ->
                      request
                          .bucket(bucket())
                          .key(full(key))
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
                  request -> request.bucket(bucket()).key(full(key)).uploadId(id));
            } catch (NoSuchUploadException e) {
              // It was finished or aborted since the listing.
              return e;
            }
          });
    }
  }
}
