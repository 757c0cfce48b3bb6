package io.vicinal.protocol.transaction;

import java.util.UUID;

/**
 * Tells a writer where to upload one segment.
 *
 * @param upload the staged part that keeps the folder
 * @param folder the key of an empty folder below {@code shared.location}
 * @param schemaId the number that the segment must give its schema
 */
public record UploadTicket(UUID upload, String folder, int schemaId) {}
