/** What the connectors share on top of the client. Not API. */
@NullMarked
package io.vicinal.client.internal;

import org.jspecify.annotations.NullMarked;
