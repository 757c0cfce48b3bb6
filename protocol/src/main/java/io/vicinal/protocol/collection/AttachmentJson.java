package io.vicinal.protocol.collection;

import io.vicinal.api.Attachment;
import io.vicinal.protocol.json.Required;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds an {@link Attachment} as JSON.
 *
 * @param location of the directory
 * @param version that the node serves
 * @param failure of the node's last check for a new version; absent if it succeeded
 */
public record AttachmentJson(String location, long version, @Nullable String failure) {
  /** Refuses a JSON object without a location. */
  public AttachmentJson {
    location = Required.present(location, "location");
  }

  static AttachmentJson of(Attachment attachment) {
    return new AttachmentJson(
        attachment.location(), attachment.version(), attachment.failure().orElse(null));
  }

  /** What it describes. */
  public Attachment toAttachment() {
    return new Attachment(location, version, Optional.ofNullable(failure));
  }
}
