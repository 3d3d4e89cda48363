export { addMigrateCommands } from './add-migrate-commands';
