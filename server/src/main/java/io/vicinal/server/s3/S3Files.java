package io.vicinal.server.s3;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.remote.RemoteFiles;
import java.net.URI;
import java.util.Map;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Shows the objects below a prefix of a bucket as files.
 *
 * @param prefix empty, or with a slash at its end
 * @param url that of the prefix
 */
record S3Files(S3Reader store, String bucket, String prefix, String url) implements RemoteFiles {
  @Override
  public String location(String path) {
    return ("s3://" + bucket + "/" + prefix + path).replaceFirst("/$", "");
  }

  @Override
  public Map<String, Long> list(String folder) {
    return store.list(bucket, folder.isEmpty() ? prefix : prefix + folder + "/");
  }

  @Override
  public void read(String path, long position, byte[] into) {
    if (into.length == 0) {
      return;
    }
    URI object = URI.create(url + SdkHttpUtils.urlEncodeIgnoreSlashes(path));
    String location = "s3://" + bucket + "/" + prefix + path;
    switch (store.read(object, location, position, into)) {
      case READ -> {}
      case NO_OBJECT -> throw missing(path);
      case TOO_SHORT ->
          throw new DamagedFileException(
              location, position, into.length + " more bytes", "the end of the file");
    }
  }
}
