package io.vicinal.protocol.collection;

import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.protocol.json.Required;

/**
 * Names a directory to attach: {@code {"name": "books", "location": "s3://lake/books"}}.
 *
 * @param name of the new collection
 * @param location of the directory
 */
public record AttachRequest(String name, String location) {
  /** Refuses a request that lacks one of the two. */
  public AttachRequest {
    name = Required.present(name, "name");
    location = Required.present(location, "location");
  }

  /** Attaches it; see {@link VectorDatabase#attachCollection}. */
  public VectorCollection attachIn(VectorDatabase database) {
    return database.attachCollection(name, location);
  }
}
