package io.vicinal.server.s3;

import io.vicinal.core.remote.RemoteFiles;
import java.net.URI;
import java.util.Map;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Shows the objects of a bucket as files.
 *
 * @param url that of the bucket, with a slash at its end
 */
record S3Files(S3Reader store, String bucket, String url) implements RemoteFiles {
  @Override
  public String location(String path) {
    return ("s3://" + bucket + "/" + path).replaceFirst("/$", "");
  }

  @Override
  public Map<String, Long> list(String folder) {
    return store.list(bucket, folder.isEmpty() ? "" : folder + "/");
  }

  @Override
  public void read(String path, long position, byte[] into) {
    if (into.length == 0) {
      return;
    }
    URI object = URI.create(url + SdkHttpUtils.urlEncodeIgnoreSlashes(path));
    switch (store.read(object, location(path), position, into)) {
      case READ -> {}
      case NO_OBJECT -> throw missing(path);
      case TOO_SHORT -> throw tooShort(path, position, into.length);
    }
  }
}
