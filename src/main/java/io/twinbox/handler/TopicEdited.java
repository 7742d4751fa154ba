package io.twinbox.handler;

/** Spring event: the consumer's files have been edited and checked, and are about to be loaded. */
public record TopicEdited() {}
