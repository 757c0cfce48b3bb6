package io.vicinal.protocol;

/** A store of backups by its name: {@code {"store": "s3"}}. */
public record StoreReference(String store) {}
