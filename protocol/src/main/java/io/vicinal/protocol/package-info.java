/**
 * Defines the wire contract of client and server: the Flight commands, and the scans and searches
 * that they carry. The requests and responses of other features are in its subpackages.
 *
 * <p>The body of a call is a record, most often named {@code *Request} or {@code *Response}. A
 * record named {@code *Json} is a part of a body, or travels in both directions. Every record
 * validates itself when it is built. A node refuses unknown keys in a request, and names them. A
 * client ignores unknown keys in a response.
 */
@NullMarked
package io.vicinal.protocol;

import org.jspecify.annotations.NullMarked;
