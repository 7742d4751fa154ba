// Hawtio loads plugins as Module Federation containers. This file implements that interface directly, so the console needs no build step.
Object.assign(window, {
  twinbox: {
    shared: {},
    /** @param {object} shared Hawtio's own React, PatternFly and API */
    init(shared) {
      this.shared = shared;
    },
    async get() {
      const { plugin } = await import('./page.js');
      return () => ({ plugin });
    },
  },
});
