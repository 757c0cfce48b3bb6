package io.vicinal.protocol.collection;

import io.vicinal.api.Attachment;
import io.vicinal.protocol.json.Required;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds an {@link Attachment} as a document.
 *
 * @param location of the directory
 * @param version that the node serves
 * @param failure of the node's last check for a new version; absent if it succeeded
 */
public record AttachmentDocument(String location, long version, @Nullable String failure) {
  /** Refuses a document without a location. */
  public AttachmentDocument {
    location = Required.present(location, "location");
  }

  static AttachmentDocument of(Attachment attachment) {
    return new AttachmentDocument(
        attachment.location(), attachment.version(), attachment.failure().orElse(null));
  }

  /** What it describes. */
  public Attachment toAttachment() {
    return new Attachment(location, version, Optional.ofNullable(failure));
  }
}
