module.exports = {
  globalSetup: 'sepiola/global-setup',
  globalTeardown: 'sepiola/global-teardown',
}
