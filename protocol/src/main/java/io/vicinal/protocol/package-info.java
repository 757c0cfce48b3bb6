/**
 * Defines the wire contract of client and server: the Flight commands, and the scans and searches
 * that they carry. The documents of other features are in its subpackages.
 *
 * <p>Every document is a record that refuses what is wrong when it is built. A node refuses the
 * keys of a request that it does not know, by name. A client ignores those of a response.
 */
@NullMarked
package io.vicinal.protocol;

import org.jspecify.annotations.NullMarked;
