/**
 * Fetches schemas from a schema registry, compiles Protobuf schemas and detects encrypted fields.
 * Internal.
 */
@NullMarked
package io.vicinal.formats.registry;

import org.jspecify.annotations.NullMarked;
