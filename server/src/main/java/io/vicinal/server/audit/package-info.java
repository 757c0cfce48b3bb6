/** The audit log: who administered the node, and who was refused. */
@NullMarked
package io.vicinal.server.audit;

import org.jspecify.annotations.NullMarked;
